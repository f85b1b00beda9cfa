import {LoginNeeded, NoAnswer, events, get, login, logout, user} from './api.js';
import {element} from './dom.js';
import {Overview} from './overview.js';
import {Entities, Numbers, Shared, Topics} from './state.js';
import {Config, Elections, Keys, Locks, Members, Replicas, Services, Work} from './views.js';

const VIEWS = {
  overview: ['Overview', Overview],
  members: ['Members', Members],
  replicas: ['Replicas', Replicas],
  locks: ['Locks', Locks],
  elections: ['Elections', Elections],
  entities: ['Entities', Entities],
  jobs: ['Jobs and queues', Work],
  topics: ['Topics', Topics],
  shared: ['Shared', Shared],
  numbers: ['Counters', Numbers],
  services: ['Services', Services],
  config: ['Config', Config],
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
let parts = {};
let showsAll = false;

function show() {
  const [name, query] = location.hash.slice(1).split(/\?(.*)/s);
  const chosen = Object.hasOwn(VIEWS, name) ? name : 'overview';
  for (const link of document.querySelectorAll('nav a')) {
    link.toggleAttribute('aria-current', link.hash === `#${chosen}`);
  }
  markTabs();
  const [title, View] = VIEWS[chosen];
  document.title = `${title} – Murmuration`;
  view = new View(new URLSearchParams(query ?? ''), refresh);
  at('view').replaceChildren(view.element);
  refresh();
}

/** Shows counts and warnings in the tabs, and puts those of unused parts away. */
function markTabs() {
  for (const link of document.querySelectorAll('nav a')) {
    const {count, used = true, warns} = parts[link.hash.slice(1)] ?? {};
    link.hidden = !used && !warns && !showsAll && !link.hasAttribute('aria-current');
    link.classList.toggle('warn', Boolean(warns));
    if (count) {
      link.dataset.count = count.toLocaleString('en', {notation: 'compact'});
    } else {
      delete link.dataset.count;
    }
  }
  document.querySelector('nav button').hidden = !document.querySelector('nav a[hidden]');
}

/** A command stands in backticks, or after a colon or "and". A word in quotes may have any sign. */
const COMMAND = /`([^`]+)`|(?<=: |, and )(murmuration(?: (?:'[^']*'|\\'|[^\s,.']|\.(?=\S))+)+)/g;

/** Returns a line of advice, with its commands set apart. */
function advise(text) {
  return element('li', {}, ...text.split(COMMAND).flatMap((part, i) => {
    if (part === undefined || i % 3 === 0) {
      return part ?? [];
    }
    const code = element('code', {}, part);
    return [code, element('button', {type: 'button', 'aria-label': `Copy ${part}`, onclick: (event) => {
      // Only a page of HTTPS or of this machine has the clipboard.
      getSelection().selectAllChildren(code);
      navigator.clipboard?.writeText(part).catch(() => {}) ?? document.execCommand('copy');
      event.target.textContent = 'Copied';
    }}, 'Copy')];
  }));
}

function say(verdict) {
  at('now').dataset.state = verdict.state;
  if (at('headline').textContent !== verdict.text) {
    at('headline').textContent = verdict.text;
    at('spoken').textContent = verdict.text;
  }
  if (at('advice').dataset.text !== verdict.advice.join()) {
    at('advice').dataset.text = verdict.advice.join();
    at('advice').replaceChildren(...verdict.advice.map(advise));
  }
}

function sayNoAnswer() {
  say({state: 'bad', text: 'This node does not answer.',
    advice: ['See whether its process runs. The page connects again by itself.']});
}

function complain(shown, why, level = 'bad') {
  shown.problem?.remove();
  shown.problem = element('p', {class: level}, why);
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
        () => shown.filled || complain(shown, 'The node has not answered yet.', 'quiet'), USUAL_ANSWER);
    try {
      const verdict = await get('/console/now');
      at('node').textContent = verdict.cluster ? `${verdict.cluster}, at ${verdict.node}` : verdict.node;
      parts = verdict.parts;
      markTabs();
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
  at('view').replaceChildren(form, element('p', {class: 'quiet'}, why), element('p', {class: 'quiet'},
      'Who has the keys of this cluster gives you a password: ', element('code', {}, 'murmuration user password NAME')));
  name.focus();
}

document.querySelector('nav').append(
    ...Object.entries(VIEWS).map(([name, [title]]) => element('a', {href: `#${name}`}, title)),
    element('button', {type: 'button', class: 'plain', title: 'Show the parts that are not in use', onclick: () => {
      showsAll = true;
      markTabs();
    }}, 'More…'));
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
