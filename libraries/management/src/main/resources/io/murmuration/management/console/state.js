import {change, get} from './api.js';
import {Search, Table, button, bytes, count, element, link, state} from './dom.js';

/** The views of topics and entities, and of what applications count and cache. */

const MOST_COUNTERS = 1000;

/** Returns the answer of the store; a node without one, or a user without the right, gets why not. */
function ofStore(path, parameters) {
  return get(path, parameters).catch((problem) => {
    if (problem.constructor !== Error) {
      throw problem;
    }
    return {why: problem.message};
  });
}

function rows(all, ...fields) {
  return all.map((each) => ({key: JSON.stringify([each.type, each.name]), values: fields.map((field) => each[field])}));
}

export class Topics {

  constructor(parameters, reload) {
    this.reload = reload;
    this.after = parameters.get('after') ?? undefined;
    this.durable = new Table('', 'Topic', '#Messages', '#Last position', 'Subscriber', '#Lag', 'State', '');
    this.more = element('p');
    this.own = new Table('', 'Topic', '#Listeners', '#Waiting');
    this.element = element('div', {}, element('h2', {}, 'Durable topics'), this.durable.element, this.more,
        element('h2', {}, 'Topics of this node'), this.own.element);
  }

  async refresh({writes}) {
    const own = await get('/events/topics');
    this.own.show(`${own.self} has sent ${count(own.sent, 'message')} and received ${own.received.toLocaleString('en')}; `
        + `${own.refused} refused, ${own.dropped} dropped, ${count(own.gaps, 'gap')}`, rows(own.topics, 'name', 'listeners', 'waiting'));
    const {topics = [], more, why} = await ofStore('/topics', {after: this.after});
    this.durable.show(why ?? count(topics.length, 'topic'), topics.flatMap((topic) =>
      (topic.subscribers.length ? topic.subscribers : [{}]).map((each) => this.row(topic, each, writes))));
    this.more.replaceChildren(...(more ? [link('topics', {after: topics.at(-1).name}, 'Next topics')] : []));
  }

  row(topic, {name, lag, stuck, failures}, writes) {
    const values = [topic.name, topic.messages, topic.last, name, lag];
    const how = () => (stuck ? state('bad', `stuck: ${stuck}`) : lag ? state('quiet', 'has messages waiting') : state('ok', 'has read all'));
    return {
      key: JSON.stringify([topic.name, name]),
      values: [...values, stuck, writes],
      cells: () => [...values, name === undefined ? state('quiet', 'no named subscriber') : how(),
        writes && failures ? button('Skip', `Let ${name} go on without the message for which it fails?`,
            () => change('POST', '/topics/skip', {name: topic.name, subscriber: name}), this.reload) : ''],
    };
  }
}

export class Entities {

  constructor(parameters, reload) {
    this.types = new Table('', 'Name', 'Kind', '#Slots', 'State', 'Slots of each node');
    this.id = element('input', {type: 'search', size: 30, oninput: reload});
    this.places = new Table('', 'Name', '#Slot', 'Node');
    this.places.element.hidden = true;
    this.here = new Table('', 'Type', '#Slots', '#Active', '#Started', '#Waiting', '#Dropped', '#Unknown', 'State');
    this.workers = new Table('', 'Worker', '#Slots', '#Waiting', '#Dropped', '#Unknown', 'State');
    this.element = element('div', {}, element('h2', {}, 'Entities and sharded workers'), this.types.element,
        element('form', {role: 'search', onsubmit: (event) => event.preventDefault()},
            element('label', {}, 'Find the node of an id', this.id)),
        this.places.element, element('h2', {}, 'Entities of this node'), this.here.element,
        element('h2', {}, 'Workers of this node'), this.workers.element);
  }

  async refresh() {
    const id = this.id.value || undefined;
    const {self, types, here, workers} = await get('/entities', {id});
    this.types.show(count(types.reduce((sum, type) => sum + type.slots, 0), 'slot'), types.map((type) => {
      const [level, word] = !type.in_use ? ['quiet', 'not in use']
        : type.unplaced ? ['bad', `${count(type.unplaced, 'slot')} without a node`]
        : type.outlived ? ['bad', `held by an actor that outlived ${type.outlived.map(({node}) => node).join(', ')}`]
        : ['ok', 'all slots run'];
      const values = [type.name, type.kind, type.slots, word,
        type.nodes.map((each) => `${each.node}: ${each.slots.toLocaleString('en')}`).join(', ')];
      return {key: type.name, values, cells: () => values.with(3, state(level, word))};
    }));
    this.places.element.hidden = !id;
    this.places.show(id ? `The id ${id}` : '', (id ? types : []).map(({name, place}) =>
      ({key: name, values: [name, place.slot, place.node || 'runs nowhere']})));
    this.here.show(`${self} uses ${count(here.length, 'type')}`, here.map((type) => {
      const [level, word] = type.refusal ? ['bad', `refused: ${type.refusal}`]
        : type.late_ms >= 10000 ? ['bad', `stored messages are ${Math.floor(type.late_ms / 1000)} s late`]
        : ['ok', 'works'];
      const values = [type.name, type.slots, type.active, type.started, type.waiting, type.dropped, type.unknown, word];
      return {key: type.name, values, cells: () => values.with(7, state(level, word))};
    }));
    this.workers.show(`${self} uses ${count(workers.length, 'worker')}`, workers.map((worker) => {
      const [level, word] = worker.refusal ? ['bad', `refused: ${worker.refusal}`]
        : worker.unplaced ? ['bad', `${count(worker.unplaced, 'slot')} out of reach`] : ['ok', 'in reach'];
      const values = [worker.name, worker.slots, worker.waiting, worker.dropped, worker.unknown, word];
      return {key: worker.name, values, cells: () => values.with(5, state(level, word))};
    }));
  }
}

export class Shared {

  constructor() {
    this.caches = new Table('', 'Cache', '#Kept', '#Discarded', '#Invalidations', '#Clears');
    this.shared = new Table('', 'Name', 'Type', '#Value or size');
    this.search = new Search('Names that contain', this.shared);
    this.element = element('div', {}, element('h2', {}, 'Caches of this node'), this.caches.element,
        element('h2', {}, 'Shared state of this node'), this.search.element, this.shared.element);
  }

  async refresh() {
    const [{caches}, shared] = await Promise.all([get('/caches'), get('/shared')]);
    this.caches.show(count(caches.length, 'cache'), rows(caches, 'name', 'kept', 'discarded', 'invalidations', 'clears'));
    const size = `${bytes(shared.bytes)} of ${bytes(shared.limit_bytes)}${shared.more ? '; the first names' : ''}`;
    this.search.show(!shared.takes_part ? `${shared.self} takes no part: open the console of a node whose application does`
      : shared.awaits_copy ? `${shared.self} has no copy yet: its log says what it waits for` : size,
    rows(shared.names, 'name', 'type', 'number'));
  }
}

export class Numbers {

  constructor() {
    this.counters = new Table('', 'Counter', '#Value');
    this.limits = new Table('', 'Rate limit', '#Granted', '#Refused');
    this.element = element('div', {}, element('h2', {}, 'Counters of the store'), this.counters.element,
        element('h2', {}, 'Rate limits of this node'), this.limits.element);
  }

  async refresh() {
    const [{counters = [], count: all, why}, {limits}] =
        await Promise.all([ofStore('/counters/list', {limit: MOST_COUNTERS}), get('/limits')]);
    this.counters.show(why ?? (all > counters.length ? `The first ${MOST_COUNTERS} of ` : '') + count(all, 'counter'),
        rows(counters, 'name', 'value'));
    this.limits.show('Calls since this node has started',
        rows(limits.map((each) => ({...each, name: each.name || 'all others'})), 'name', 'granted', 'refused'));
  }
}
