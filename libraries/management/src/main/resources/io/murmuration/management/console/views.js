import {change, get} from './api.js';
import {Search, Table, button, bytes, count, duration, element, link, state, time} from './dom.js';
import {isGone} from './overview.js';

/** Each view has an element, and shows what it asks this node for. */

/** Rows of a view that asks for one page at a time. */
const PAGE = 200;

const STATES = {alive: 'ok', suspect: 'warn', dead: 'bad', left: 'quiet'};

/** More observers are only counted. */
const MOST_OBSERVERS = 2;

export class Members {

  constructor(parameters, reload) {
    this.reload = reload;
    this.table = new Table('', 'Member', 'State', 'Role', 'Phi', 'Observed by', 'Address', 'Tags', '');
    this.search = new Search('Names, addresses or tags that contain', this.table);
    this.gone = new Table('', 'Member', 'State', 'Tags');
    this.summary = element('summary');
    this.fold = element('details', {hidden: true}, this.summary, this.gone.element);
    this.sights = new Sights();
    this.element = element('div', {},
        element('h2', {}, 'Members'), this.search.element, this.table.element, this.fold,
        element('p', {class: 'quiet'}, 'Phi grows with the silence of a member, and falls with its next packet. '
            + 'A member is declared dead after seconds of silence at several observers, or when its port refuses them.'),
        this.sights.element);
  }

  async refresh(status) {
    const view = await get('/members');
    const present = view.members.filter((member) => !isGone(member, status));
    const gone = view.members.filter((member) => isGone(member, status));
    const alive = present.filter((member) => member.state === 'alive').length;
    this.search.show(view.isolated ? `${view.self} hears from nobody: this is what it knew last`
        : `${alive} of ${present.length} ${alive === 1 ? 'is' : 'are'} alive, as ${view.self} sees them`,
        present.map((member) => this.row(member, status)));
    this.fold.hidden = gone.length === 0;
    this.summary.textContent = `${count(gone.length, 'member')} ${gone.length === 1 ? 'has' : 'have'} gone for good`;
    this.gone.show('They are not expected back', gone.map((member) =>
      ({key: member.name, values: [member.name, member.state, tagsOf(member).join(', ')]})));
    this.sights.show(status.views, new Set(gone.map((member) => member.name)));
  }

  row(member, {writes, node, store: {leader, voters = []} = {}}) {
    const {name, address, observers} = member;
    const role = name === leader ? 'leader' : voters.includes(name) ? 'voter' : '';
    return {
      key: `${name} ${member.uid}`,
      words: [name, member.state, role, address, ...tagsOf(member)],
      values: [member.state, role, member.phi === null ? null : Math.round(member.phi * 10), observers, address,
        member.tags, writes],
      cells: () => [name,
        state(STATES[member.state], member.state), role, phi(member, node),
        observers.length > MOST_OBSERVERS ? element('span', {title: observers.join(', ')}, count(observers.length, 'member'))
          : observers.join(', '),
        name === address ? '' : address, tagsOf(member).join(', '),
        writes && member.state === 'dead' ? button('Remove', `Remove ${name} from the cluster?`,
            () => change('DELETE', '/members', {name}), this.reload) : ''],
    };
  }
}

function tagsOf(member) {
  return Object.entries(member.tags).map((tag) => tag.join('='));
}

const MOST_SEEN = 12;

/** How the nodes with a store see the members: where they differ, a link between them is broken. */
class Sights {

  constructor() {
    this.element = element('div');
  }

  show(views, gone) {
    const signature = JSON.stringify([views, ...gone]);
    if (this.signature === signature) {
      return;
    }
    this.signature = signature;
    const names = [...new Set(views.flatMap((view) => Object.keys(view.members)))]
        .filter((name) => !gone.has(name)).sort();
    const sight = (view, name) =>
      view.members[name] ?? (view.members_known > Object.keys(view.members).length ? 'alive' : 'unknown');
    const differs = (name) => new Set(views.map((view) => sight(view, name))).size > 1;
    const isAlive = (name) => views.every((view) => sight(view, name) === 'alive');
    const shown = [...names.filter(differs), ...names.filter((name) => !differs(name) && !isAlive(name)),
      ...names.filter((name) => !differs(name) && isAlive(name))].slice(0, MOST_SEEN).sort();
    const rows = [...views].sort((one, other) => (one.node < other.node ? -1 : 1)).slice(0, MOST_SEEN);
    const different = names.filter(differs);
    const table = new Table('', 'As seen by', ...shown);
    const rest = names.length > shown.length ? `; ${shown.length} of ${names.length} are shown` : '';
    table.show((different.length ? `The nodes differ about ${different.slice(0, MOST_SEEN).join(', ')}: see whether the network`
        + ' lets UDP through between them' : 'The nodes agree') + rest, rows.map((view) => ({
      key: view.node, values: [],
      cells: () => [view.node, ...shown.map((name) => state(STATES[sight(view, name)] ?? 'quiet', sight(view, name)))],
    })));
    this.element.replaceChildren(...(views.length > 1 ? [element('h2', {}, 'Who sees whom'), table.element] : []));
  }
}

function phi({name, phi: value}, self) {
  if (value === null) {
    return element('span', {class: 'quiet'}, name === self ? 'this node' : 'not observed by this node');
  }
  const shown = Math.min(value, 16);
  return element('span', {}, element('meter', {min: 0, max: 16, low: 4, high: 8, optimum: 0, value: shown,
    'aria-label': `phi of ${name}`}, String(value)), ` ${value.toFixed(1)}`);
}

export class Replicas {

  constructor(parameters, reload) {
    this.reload = reload;
    this.word = element('p');
    this.table = new Table('', 'Node', 'Role', 'State', '#Term', '#Entries behind', 'Address', '');
    this.size = element('p');
    this.clients = element('p');
    this.port = element('p');
    this.consul = element('p');
    this.element = element('div', {},
        element('h2', {}, 'Replicas of the store'), this.word, this.table.element, this.size, this.clients,
        this.port, this.consul);
  }

  async refresh({writes}) {
    const [group, {figures}] = await Promise.all([get('/raft'), get('/stats')]);
    this.size.replaceChildren(fullness(figures.murmuration_store_used_bytes, figures.murmuration_store_limit_bytes));
    this.clients.textContent = !figures.murmuration_clients_limit ? ''
        : `Clients of this node: ${figures.murmuration_clients} of ${figures.murmuration_clients_limit}, `
            + `refused ${figures.murmuration_clients_refused_total}.`;
    const port = group.zookeeper;
    this.port.textContent = !port ? '' : `ZooKeeper's port of this node ` + (port.serving
        ? `serves: connections ${port.connections}, watches ${port.watches}, `
            + `outstanding writes ${port.outstanding_writes}.`
        : `does not serve: ${port.reason}.`);
    const consul = group.consul;
    this.consul.textContent = !consul ? '' : `Consul's port of this node ` + (consul.serving
        ? `serves: connections ${consul.connections}, waiting queries ${consul.waiting_queries}, `
            + `instances ${consul.instances}.`
        : `does not serve: ${consul.reason}.`);
    this.word.textContent = group.autopilot ? `${group.autopilot.word}. ${group.autopilot.last_step}` : '';
    this.table.show(group.leader ? `${group.leader} leads in term ${group.term}` : 'There is no leader',
        group.replicas.map((replica) => ({
          key: replica.replica,
          values: [replica.node, replica.role, replica.answers, replica.term, replica.lag, replica.endpoint, writes],
          cells: () => [replica.node, replica.role, replica.answers ? state('ok', 'answers') : state('bad', 'silent'),
            replica.term, replica.lag, replica.endpoint,
            writes && replica.role === 'follower' ? button('Make leader', `Make ${replica.node} the leader?`,
                () => change('POST', '/raft/transfer', {node: replica.replica}), this.reload) : ''],
        })));
  }
}

/** A node without a replica has no figures. */
function fullness(used, limit) {
  return limit ? state(used > 0.95 * limit ? 'bad' : used > 0.7 * limit ? 'warn' : 'quiet',
      `The store is ${Math.round(100 * used / limit)} % full: ${bytes(used)} of ${bytes(limit)}`) : '';
}

const MOST_WAITS = 200;

export class Locks {

  constructor() {
    this.waits = element('ul');
    this.table = new Table('', 'Lock', 'State', 'Holder', 'For', '#Token', 'Mode');
    this.element = element('div', {}, element('h2', {}, 'Who waits for whom'), this.waits,
        element('h2', {}, 'Locks'), this.table.element);
  }

  async refresh() {
    const [{locks}, {waits, deadlocks}] = await Promise.all([get('/locks'), get('/locks/waits')]);
    const sentences = [...deadlocks.map(({text}) => `Deadlock: ${text}.`), ...chains(waits.slice(0, MOST_WAITS))];
    this.waits.replaceChildren(...(sentences.length ? sentences : ['Nobody waits for a lock.'])
        .map((sentence) => element('li', {}, sentence)));
    const held = locks.filter((lock) => lock.state === 'held').length;
    this.table.show(`${held.toLocaleString('en')} ${held === 1 ? 'is' : 'are'} held`, locks.map((lock) => ({
      key: `${lock.names.join(' ')} ${lock.ticket}`,
      values: [lock.names.join(', '), lock.state, lock.holder, duration(lock.for_ms), lock.token || null,
        lock.limit ? `${lock.permits} of ${lock.limit} permits` : lock.mode],
    })));
  }
}

/** Says who waits for whom, those first behind whose sessions most wait. */
export function chains(waits) {
  const behind = new Map();
  for (const wait of waits) {
    const blockers = behind.get(wait.waiter.session) ?? [];
    behind.set(wait.waiter.session, [...blockers, wait.blocker.session]);
  }
  const known = new Map();
  const follow = (session) => {
    if (!known.has(session)) {
      known.set(session, Infinity); // if it is met again behind itself
      const next = behind.get(session) ?? [];
      known.set(session, next.length ? 1 + Math.max(...next.map(follow)) : 0);
    }
    return known.get(session);
  };
  return waits
      .map((wait) => ({wait, length: follow(wait.waiter.session)}))
      .sort((one, other) => (other.length > one.length) - (other.length < one.length))
      .map(({wait}) => {
        const {waiter, blocker, name} = wait;
        const at = blocker.mode.startsWith('tree-') && blocker.names[0] !== name ? ` at ${blocker.names[0]}` : '';
        const held = (blocker.state === 'held' ? `which ${blocker.holder} holds` : `behind ${blocker.holder}`) + at;
        return `${waiter.holder} has waited for ${name} for `
            + `${duration(waiter.for_ms)}, ${held}${blocker.state === 'held' ? ` for ${duration(blocker.for_ms)}` : ''}.`;
      });
}

export class Elections {

  constructor() {
    this.table = new Table('', 'Election or worker', 'Leader', '#Epoch', 'For', 'Next');
    this.element = element('div', {}, element('h2', {}, 'Elections and workers'), this.table.element,
        element('p', {}, link('entities', {}, 'Slots of entities and sharded workers')));
  }

  async refresh() {
    const {elections} = await get('/elections', {without_slots: true});
    const names = [...new Set(elections.map((each) => each.name))];
    this.table.show(count(names.length, 'election'), names.map((name) => {
      const all = elections.filter((each) => each.name === name);
      const leader = all.find((each) => each.state === 'held');
      const next = all.filter((each) => each !== leader).sort((one, other) =>
          other.priority - one.priority || one.ticket - other.ticket);
      return {
        key: name,
        values: [name.replace(/^_singleton\//, 'worker '),
          leader?.outlived ? `an actor that outlived ${leader.node}` : leader?.node ?? 'nobody', leader?.epoch,
          leader ? duration(Date.now() - leader.since_ms) : '', next.map((each) => each.node).join(', ')],
      };
    }));
  }
}

const HEALTH = {passing: 'ok', warning: 'warn', critical: 'bad'};

export class Services {

  constructor(parameters) {
    this.name = parameters.get('name');
    this.table = this.name
      ? new Table('', 'Instance', 'Health', 'In rotation', 'Address', 'Node', 'Reason', 'Tags')
      : new Table('', 'Service', 'Health', '#In rotation', '#Instances');
    this.search = new Search(this.name ? 'Instances that contain' : 'Services that contain', this.table);
    this.sites = new Table('', 'Linked site', 'Copy', 'Age', '#Keys', 'Copied by', 'Problem');
    this.sites.element.hidden = true;
    this.element = element('div', {}, element('h2', {}, this.name ? `Service ${this.name}` : 'Services'),
        this.search.element, this.table.element, this.sites.element);
  }

  async refresh() {
    if (this.name) {
      const {instances} = await get('/services', {name: this.name});
      const used = instances.filter((each) => each.in_rotation).length;
      this.search.show(`${used.toLocaleString('en')} ${used === 1 ? 'gets' : 'get'} requests`, instances.map((each) => {
        const host = each.address.includes(':') ? `[${each.address}]` : each.address;
        const values = [each.id, each.health, each.in_rotation ? 'yes' : 'no',
          each.port ? `${host}:${each.port}` : each.address, each.node,
          each.maintenance ? `in maintenance: ${each.maintenance}` : each.reason, each.tags.join(', ')];
        return {key: each.id, values, cells: () => values.with(1, state(HEALTH[each.health], each.health))};
      }));
    } else {
      const {services} = await get('/services', {health: true});
      this.search.show(count(services.length, 'service'), services.map((service) => {
        const [level, word] = healthOf(service);
        const values = [service.name, word, service.in_rotation, service.instances];
        return {key: service.name, values,
          cells: () => values.with(0, link('services', {name: service.name}, service.name)).with(1, state(level, word))};
      }));
      const {sites} = await get('/sites');
      this.sites.element.hidden = sites.length === 0;
      this.sites.show(count(sites.length, 'linked site'), sites.map((site) => {
        const values = [site.name, site.state, duration(site.age_ms), site.keys, site.node, site.problem];
        return {key: site.name, values,
          cells: () => values.with(1, state(site.state === 'fresh' ? 'ok' : 'bad', site.state))};
      }));
    }
  }
}

/** Returns how a service does, with its level. */
function healthOf({instances, in_rotation: used, passing}) {
  if (used < instances) {
    return used ? ['warn', `${instances - used} out of rotation`] : ['bad', 'no instance in rotation'];
  }
  return passing < used ? ['warn', `${used - passing} with a warning`] : ['ok', 'passing'];
}

export class Work {

  constructor(parameters) {
    this.queue = parameters.get('queue');
    this.jobs = new Table('', 'Job', 'State', 'Last success', 'Next', 'Node');
    this.queues = new Table('', 'Queue', '#Ready', '#Delayed', '#Claimed', '#Dead', '#Consumers');
    this.dead = new Table('', '#Item', '#Priority', '#Deliveries', 'Content');
    this.element = element('div', {}, ...(this.queue
      ? [element('h2', {}, `Dead items of ${this.queue}`), this.dead.element]
      : [element('h2', {}, 'Jobs'), this.jobs.element, element('h2', {}, 'Queues'), this.queues.element]));
  }

  async refresh() {
    if (this.queue) {
      const {items} = await get('/queues/dead', {name: this.queue});
      this.dead.show(items.length ? 'The oldest' : 'There are none', items.map((item) => ({key: item.number,
        values: [item.number, item.priority, item.deliveries, text(item, 'content').slice(0, MOST_CONTENT)]})));
      return;
    }
    const [{jobs}, {queues}] = await Promise.all([get('/jobs'), get('/queues')]);
    this.jobs.show(count(jobs.length, 'job'), jobs.map((job) => {
      const [level, word] = stateOf(job);
      const success = job.succeeded ?? job.finished;
      const values = [job.name, word, success ? time(success) : '', job.next ? time(job.next) : '', job.node];
      return {key: job.name, values, cells: () => values.with(1, state(level, word))};
    }));
    this.queues.show(count(queues.length, 'queue'), queues.map((queue) => {
      const values = [queue.name, queue.ready, queue.delayed, queue.claimed, queue.dead, queue.consumers];
      return {key: queue.name, values, cells: () => values.with(4, queue.dead
        ? link('jobs', {queue: queue.name}, queue.dead.toLocaleString('en')) : 0)};
    }));
  }
}

const MOST_CONTENT = 200;

/** Returns how a job does, with its level. */
function stateOf(job) {
  if (job.failures) {
    return ['bad', `failed ${count(job.failures, 'time')}, last: ${job.error}`];
  }
  if (!job.node && !job.running) {
    return ['warn', 'no node runs it'];
  }
  if (job.running) {
    return job.cut_off ? ['warn', 'cut off'] : ['ok', `runs since ${time(job.running)}`];
  }
  return job.finished ? ['ok', 'finished'] : ['quiet', 'has not run yet'];
}

export class Config {

  constructor(parameters, reload) {
    this.reload = reload;
    this.name = parameters.get('name');
    this.after = parameters.get('after') ?? undefined;
    this.more = element('p');
    this.from = parameters.get('from') ?? undefined;
    this.to = parameters.get('to') ?? undefined;
    this.content = element('pre');
    this.difference = element('pre');
    this.table = this.name
      ? new Table('', 'Version', 'By', 'When', 'Size', '')
      : new Table('', 'Document', '#Version', 'By', 'When');
    this.element = element('div', {}, element('h2', {}, this.name ? `Configuration ${this.name}` : 'Configuration'),
        ...(this.name ? [this.content, element('h2', {}, 'Difference'), this.choice(), this.difference] : []),
        this.table.element, this.more);
  }

  /** Returns a form that compares any two versions. */
  choice() {
    this.older = element('select', {name: 'from'});
    this.newer = element('select', {name: 'to'});
    return element('form', {onsubmit: (event) => {
      event.preventDefault();
      location.hash = `#config?${new URLSearchParams({name: this.name, from: this.older.value, to: this.newer.value})}`;
    }}, element('label', {}, 'From version', this.older), element('label', {}, 'To version', this.newer),
    element('button', {}, 'Compare'));
  }

  /** Offers the versions, and keeps what is chosen. */
  offer(versions) {
    const chosen = [[this.older, this.from ?? versions.at(-2)], [this.newer, this.to ?? versions.at(-1)]];
    for (const [select, first] of chosen) {
      if (select.length !== versions.length || select.options[0]?.value !== String(versions[0])) {
        const value = select.length ? select.value : String(first ?? '');
        select.replaceChildren(...versions.map((version) =>
          element('option', {selected: String(version) === value}, String(version))));
      }
    }
  }

  async refresh({writes}) {
    if (!this.name) {
      const page = await get('/config', {prefix: '', after: this.after, limit: PAGE, no_content: true});
      this.table.show(page.more || this.after !== undefined ? `${page.documents.length} of ${count(page.count, 'document')}`
        : count(page.documents.length, 'document'), page.documents.map(({name, version, who, when}) => ({
        key: name, values: [name, version, who, time(when)],
        cells: () => [link('config', {name}, name), version, who, time(when)],
      })));
      this.more.replaceChildren(...(page.more
        ? [link('config', {after: page.documents.at(-1).name}, 'Next documents')] : []));
      return;
    }
    const [{documents}, {versions}] =
        await Promise.all([get('/config', {name: this.name}), get('/config/history', {name: this.name})]);
    this.content.textContent = documents.length ? text(documents[0], 'content') : 'removed';
    const kept = versions.map((each) => each.version).sort((one, other) => one - other);
    this.offer(kept);
    this.difference.textContent = kept.length < 2 ? 'There is one version only.'
      : (await get('/config/diff', {name: this.name, from: this.from, to: this.to})).lines.join('\n') || 'None.';
    this.table.show(`${count(versions.length, 'version')} ${versions.length === 1 ? 'is' : 'are'} kept`, versions.map((each) => {
      const values = [String(each.version), each.who, time(each.when), each.removed ? 'removed' : bytes(each.size_bytes), ''];
      const restore = writes && !each.removed && each.version !== kept.at(-1);
      return {key: each.version, values: [...values, restore], cells: () => values.with(4, restore
        ? button('Restore', `Publish version ${each.version} of ${this.name} again?`, () => change('POST', '/config', {},
            JSON.stringify({who: 'console', edits: [{name: this.name, restore: each.version}]})), this.reload) : '')};
    }));
  }
}

/** Returns a value as text; what is not UTF-8 stays Base64. */
function text(entry, field) {
  return entry[field] ?? `Base64: ${entry[`${field}_base64`]}`;
}

const MOST_REQUESTS = 50;

/** The beginnings of the keys that Murmuration itself writes. */
const RESERVED = ['/_', 'murmuration/'];

const END = '\xff'.repeat(4);

/** Returns a text in UTF-8, and some more bytes, as Base64. */
function base64(text, more = '') {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)) + more);
}

function decoded(encoded) {
  return Uint8Array.from(atob(encoded), (each) => each.charCodeAt(0));
}

function isAfter(one, other) {
  return atob(one) > atob(other);
}

export class Keys {

  constructor(parameters, reload) {
    this.reload = reload;
    this.prefix = parameters.get('prefix') ?? '';
    this.after = parameters.get('after_base64') ?? (parameters.has('after') ? base64(parameters.get('after')) : undefined);
    this.key = parameters.get('key');
    this.revision = parameters.get('revision') ?? undefined;
    this.form = parameters.get('form') ?? 'text';
    this.reserved = parameters.has('reserved') || RESERVED.some((each) => this.prefix.startsWith(each));
    this.table = new Table('', 'Folder or key', '#Revision', '#Version');
    this.more = element('p');
    const search = element('input', {name: 'prefix', value: this.prefix, size: 40});
    const older = element('input', {name: 'revision', value: this.revision, size: 10, inputmode: 'numeric',
      placeholder: 'now'});
    this.element = element('div', {}, element('h2', {}, 'Keys'),
        element('form', {onsubmit: (event) => {
          event.preventDefault();
          location.hash = address({prefix: search.value, revision: older.value});
        }}, element('label', {}, 'Keys that begin with', search), element('label', {}, 'As of revision', older),
        element('button', {}, 'Show')));
    this.value = element('section', {'aria-label': 'Value'});
    this.element.append(this.key === null ? element('div', {}, this.table.element, this.more) : this.value);
  }

  async refresh({writes}) {
    if (this.key !== null) {
      await this.showValue(writes);
      return;
    }
    const {rows, last, hidden} = await this.list();
    const own = {revision: this.revision, reserved: this.reserved || undefined};
    const folders = rows.filter((row) => row.folder).length;
    this.table.show(`${last === undefined ? '' : 'The first '}${count(folders, 'folder')} and ${count(rows.length - folders, 'key')}`,
        rows.map(({folder, ...entry}) => ({
          key: folder ?? entry.key ?? entry.key_base64,
          values: [folder ?? entry.key, entry.mod_revision, entry.version],
          cells: () => (folder ? [link('keys', present({...own, prefix: folder}), folder), 'folder', '']
            : [entry.key === undefined ? text(entry, 'key') : link('keys', present({...own, key: entry.key}), entry.key),
              entry.mod_revision, entry.version]),
        })));
    const above = this.prefix.replace(/[^/]*\/?$/, '');
    const links = [
      this.prefix && link('keys', present({...own, prefix: above}), above ? `Up to ${above}` : 'Up to all keys'),
      last !== undefined && link('keys', present({...own, prefix: this.prefix, after_base64: last}), 'Next keys'),
      hidden && link('keys', present({...own, prefix: this.prefix, reserved: true}), 'Show the keys of Murmuration itself'),
    ].filter(Boolean);
    if (this.links !== links.map((each) => each.href).join()) {
      this.links = links.map((each) => each.href).join();
      this.more.replaceChildren(...links.flatMap((each, i) => (i ? [' · ', each] : [each])));
    }
  }

  /** Lists keys up to their next slash. A request skips the rest of the folder that the last one ended in. */
  async list() {
    const rows = [];
    let hidden = false;
    let after = this.after;
    for (let asked = 0; asked < MOST_REQUESTS && rows.length < PAGE; asked++) {
      const page = await get('/kv', {key: this.prefix || undefined, prefix: this.prefix ? true : undefined,
        all: this.prefix ? undefined : true, after_base64: after, revision: this.revision, limit: PAGE, keys_only: true});
      for (const entry of page.entries) {
        const key = entry.key ?? new TextDecoder().decode(decoded(entry.key_base64)).split('\ufffd')[0];
        const own = this.reserved ? undefined : RESERVED.find((each) => key.startsWith(each));
        const slash = key.indexOf('/', this.prefix.length);
        const folder = own ?? (slash < 0 ? undefined : key.slice(0, slash + 1));
        hidden ||= own !== undefined;
        if (own === undefined && (folder === undefined || folder !== rows.at(-1)?.folder)) {
          rows.push(folder === undefined ? entry : {folder});
        }
        const last = entry.key_base64 ?? base64(key);
        // A key can begin with the bytes that follow the folder here, and then is after them.
        after = folder === undefined || isAfter(last, base64(folder, END)) ? last : base64(folder, END);
      }
      if (!page.more) {
        return {rows, hidden};
      }
    }
    return {rows, hidden, last: after};
  }

  async showValue(writes) {
    const {entries} = await get('/kv', {key: this.key, revision: this.revision});
    const entry = entries[0];
    if (writes && !this.revision && !this.editor && (!entry || entry.value !== undefined)) {
      this.editor = editor(this.key, entry, this.reload);
      this.element.append(this.editor);
    }
    const own = {key: this.key, revision: this.revision, form: this.form};
    const formats = ['text', 'json', 'hex'].flatMap((form) =>
      [form === this.form ? element('strong', {}, form) : link('keys', present({...own, form}), form), ' ']);
    this.value.replaceChildren(element('h2', {}, this.key), ...(entry ? [
      element('p', {}, `Revision ${entry.mod_revision}, version ${entry.version}, created at revision ${
        entry.create_revision}${entry.lease ? `, deleted with lease ${entry.lease}` : ''}. `,
      entry.version > 1 ? link('keys', present({...own, revision: entry.mod_revision - 1}), 'The version before') : '',
      ' ', this.revision ? link('keys', present({...own, revision: undefined}), 'The newest version') : ''),
      element('p', {}, 'As ', ...formats), element('pre', {}, formatted(entry, this.form)),
    ] : [element('p', {}, this.revision ? `It did not exist at revision ${this.revision}.` : 'It does not exist.')]));
  }
}

/** Returns a form that changes a key, unless somebody else has changed it meanwhile. */
function editor(key, entry, reload) {
  let revision;
  let lineEnd;
  const area = element('textarea', {rows: 8, cols: 60});
  const note = element('p');
  // A textarea makes LF of every line end. A value that would not come back the same is refused.
  const show = (now) => {
    const value = now ? now.value : '';
    revision = now?.mod_revision ?? 0;
    lineEnd = value?.includes('\r\n') ? '\r\n' : '\n';
    area.value = value ?? '';
    const refused = area.value.replaceAll('\n', lineEnd) !== value;
    area.disabled = saving.disabled = refused;
    note.textContent = refused ? `This value cannot be edited here: it ${
      value === undefined ? 'is not UTF-8' : 'has a lone CR or mixed line ends'}. Use the command kv put.` : '';
  };
  const load = async () => show((await get('/kv', {key})).entries[0]);
  const save = async () => {
    const answer = await change('PUT', '/kv', {key, if_revision: revision}, area.value.replaceAll('\n', lineEnd));
    if (!answer.succeeded) {
      throw new Error('The key has been changed since you opened it. Load the current value first.');
    }
    revision = answer.revision;
  };
  const saving = button('Save', `Save ${key}?`, save, reload);
  show(entry);
  return element('form', {onsubmit: (event) => event.preventDefault()}, element('label', {}, 'New value', area), saving,
      button('Delete', `Delete ${key}?`, () => change('DELETE', '/kv', {key}), reload),
      button('Load the current value', 'Replace what you have typed by the current value?', load, reload), note);
}

function present(parameters) {
  return Object.fromEntries(Object.entries(parameters).filter(([, value]) => value !== undefined && value !== ''));
}

function address(parameters) {
  return `#keys?${new URLSearchParams(present(parameters))}`;
}

const MOST_INDENTS = 40;

/** Changes only the white space of valid JSON. Parsed, it would lose digits and repeated fields. */
function indented(json) {
  let depth = 0;
  const line = (step) => `\n${'  '.repeat(Math.min(depth += step, MOST_INDENTS))}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[{[]\s*[}\]]|[{}[\],:]|\s+/g, (token) => {
    switch (token) {
      case '{': case '[': return token + line(1);
      case '}': case ']': return line(-1) + token;
      case ',': return token + line(0);
      case ':': return ': ';
      default: return token.startsWith('"') ? token : token.replace(/\s/g, '');
    }
  });
}

function formatted(entry, form) {
  if (form === 'hex') {
    const raw = entry.value === undefined ? decoded(entry.value_base64)
      : new TextEncoder().encode(entry.value);
    return [...raw].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
  }
  if (form === 'json') {
    try {
      JSON.parse(entry.value);
      return indented(entry.value);
    } catch (notJson) {
      return `This is no JSON: ${notJson.message}`;
    }
  }
  return text(entry, 'value');
}
