import {LoginNeeded, NoAnswer, events, get, login, logout, user} from './api.js';
import {element} from './dom.js';
import {Entities, Numbers, Shared, Topics} from './state.js';
import {Config, Elections, Keys, Locks, Members, Replicas, Services, Work} from './views.js';

const VIEWS = {
  members: ['Members', Members],
  replicas: ['Replicas', Replicas],
  locks: ['Locks', Locks],
  elections: ['Elections', Elections],
  entities: ['Entities', Entities],
  jobs: ['Jobs and queues', Work],
  topics: ['Topics', Topics],
  shared: ['Caches and shared state', Shared],
  numbers: ['Counters and limits', Numbers],
  services: ['Services', Services],
  config: ['Configuration', Config],
  keys: ['Keys', Keys],
};
const FIRST_PAUSE = 500;
const LONGEST_PAUSE = 10000;

/** After this time, a view that is still empty says so. */
const USUAL_ANSWER = 1000;

const at = (id) => document.getElementById(id);
let view = null;
let stream = null;
let following = false;
let refreshing = false;
let stale = false;

function show() {
  const [name, query] = location.hash.slice(1).split(/\?(.*)/s);
  const chosen = Object.hasOwn(VIEWS, name) ? name : 'members';
  for (const link of document.querySelectorAll('nav a')) {
    link.toggleAttribute('aria-current', link.hash === `#${chosen}`);
  }
  const [title, View] = VIEWS[chosen];
  document.title = `${title} – Murmuration`;
  view = new View(new URLSearchParams(query ?? ''), refresh);
  at('view').replaceChildren(view.element);
  refresh();
}

function say(verdict) {
  at('now').dataset.state = verdict.state;
  if (at('headline').textContent !== verdict.text) {
    at('headline').textContent = verdict.text;
    at('spoken').textContent = verdict.text;
  }
  at('advice').replaceChildren(...verdict.advice.map((each) => element('li', {}, each)));
}

function sayNoAnswer() {
  say({state: 'bad', text: 'This node does not answer.',
    advice: ['See whether its process runs. The page connects again by itself.']});
}

function complain(shown, why) {
  shown.problem?.remove();
  shown.problem = element('p', {class: 'bad'}, why);
  shown.element.prepend(shown.problem);
}

/** Says who is logged in. */
async function greet() {
  const name = await user();
  at('user').replaceChildren(...(name ? [`${name} `, element('button', {type: 'button', onclick: async () => {
    await logout();
    askLogin('You are logged out.');
  }}, 'Log out')] : []));
}

/** Asks for what is shown. What changes meanwhile is asked for afterwards. */
async function refresh() {
  stale = true;
  if (refreshing) {
    return;
  }
  refreshing = true;
  while (stale) {
    stale = false;
    const shown = view;
    const late = setTimeout(
        () => shown.filled || complain(shown, 'No answer yet. Without a leader, this is unknown.'), USUAL_ANSWER);
    try {
      const verdict = await get('/console/now');
      at('node').textContent = verdict.node;
      say(verdict);
      at('mode').textContent = verdict.writes ? 'Can change the cluster.' : 'Read-only.';
      await shown.refresh(verdict);
      shown.filled = true;
      shown.problem?.remove();
    } catch (problem) {
      if (problem instanceof LoginNeeded) {
        askLogin(problem.message);
      } else if (problem instanceof NoAnswer) {
        // The stream may wait at a connection that is gone, such as after the computer slept.
        stream?.abort();
        sayNoAnswer();
      } else if (!(problem instanceof TypeError)) {
        complain(shown, problem.message);
      }
    }
    clearTimeout(late);
  }
  refreshing = false;
}

/**
 * Follows this node while the page is visible, and connects again after a break. There is one stream
 * at a time: a browser has few connections to a node.
 */
async function follow() {
  if (following) {
    return;
  }
  following = true;
  let pause = FIRST_PAUSE;
  while (!document.hidden && !document.querySelector('form.login')) {
    stream = new AbortController();
    const {signal} = stream;
    try {
      await events('/console/events', signal, () => {
        pause = FIRST_PAUSE;
        refresh();
      });
    } catch (problem) {
      if (problem instanceof LoginNeeded) {
        askLogin(problem.message);
      }
    }
    if (!signal.aborted) {
      sayNoAnswer();
      await new Promise((done) => setTimeout(done, pause));
      pause = Math.min(2 * pause, LONGEST_PAUSE);
    }
  }
  following = false;
}

function askLogin(why) {
  stream?.abort();
  at('user').replaceChildren();
  if (document.querySelector('form.login')) {
    return;
  }
  say({state: 'unknown', text: 'Log in to see this cluster.', advice: []});
  const name = element('input', {name: 'name', autocomplete: 'username', required: true});
  const password = element('input', {name: 'password', type: 'password', autocomplete: 'current-password',
    required: true});
  const problem = element('p', {role: 'alert'});
  const form = element('form', {class: 'login', onsubmit: async (event) => {
    event.preventDefault();
    try {
      await login(name.value, password.value);
      form.remove();
      greet();
      show();
      follow();
    } catch (refusal) {
      problem.textContent = refusal.message;
    }
  }}, element('label', {}, 'User', name), element('label', {}, 'Password', password),
  element('button', {}, 'Log in'), problem);
  at('view').replaceChildren(form, element('p', {class: 'quiet'}, why));
  name.focus();
}

document.querySelector('nav').append(
    ...Object.entries(VIEWS).map(([name, [title]]) => element('a', {href: `#${name}`}, title)));
addEventListener('hashchange', show);
document.addEventListener('visibilitychange', () => {
  if (document.hidden) {
    stream?.abort();
  } else if (!document.querySelector('form.login')) {
    refresh();
    follow();
  }
});
// Phi and the times change without an event.
setInterval(() => document.hidden || document.querySelector('form.login') || refresh(), 5000);
greet();
show();
follow();
