import {get} from './api.js';
import {Table, bytes, count, duration, element, state, time} from './dom.js';
import uPlot from './uplot.js';

/** With more members, only voters and those in trouble have their names in the picture. */
const MOST_NAMED = 24;
const VERSIONS = 4;
const FIRST_EVENTS = 12;

/** A chart shows at least so many seconds. */
const SHORTEST = 120;

/** The cluster at a glance. */
export class Overview {

  constructor(parameters, reload) {
    this.facts = element('dl', {class: 'facts'});
    this.picture = element('div', {class: 'zones'});
    this.legend = element('p', {class: 'quiet legend'});
    const millis = (value) => `${Number(value.toFixed(value < 10 ? 1 : 0)).toLocaleString('en')} ms`;
    this.charts = [
      new Chart('Writes a second', (value) => Number(value.toPrecision(3)).toLocaleString('en'),
          ['writes_per_second', '']),
      new Chart('Mean latency', millis, ['command_ms', 'writes of this node'], ['sync_ms', 'its disk']),
      new Chart('Size of the store', bytes, ['used_bytes', '']),
    ];
    this.log = new Table('', 'Time', 'Event', 'Evidence');
    this.all = false;
    this.more = element('button', {type: 'button', class: 'plain', hidden: true, onclick: () => {
      this.all = true;
      this.seen = undefined;
      reload();
    }}, 'Show earlier events');
    this.element = element('div', {}, this.facts,
        element('h2', {}, 'Cluster'), this.picture, this.legend,
        element('h2', {}, 'The last 15 minutes'),
        element('div', {class: 'charts'}, ...this.charts.map((chart) => chart.element)),
        element('h2', {}, 'What has happened'), this.log.element, element('p', {}, this.more));
  }

  async refresh(status) {
    const [{members}, trends] = await Promise.all([get('/members'), get('/console/trends')]);
    this.facts.replaceChildren(...facts(status).map(([name, ...value]) =>
      element('div', {}, element('dt', {}, name), element('dd', {}, ...value))));
    const store = status.store ?? {};
    this.draw(members.filter((member) => !isGone(member, status) || store.voters?.includes(member.name)), store);
    this.charts.forEach((chart) => chart.show(trends));
    if (status.events !== this.seen) {
      this.seen = status.events;
      const {events} = await get('/console/history');
      this.more.hidden = this.all || events.length <= FIRST_EVENTS;
      this.log.show(events.length ? `Since ${status.node} has started, the latest first` : 'Nothing yet',
          (this.all ? events : events.slice(0, FIRST_EVENTS)).map((event) =>
            ({key: event.number, values: [time(event.at_ms), sentence(event), reason(event.evidence)]})));
    }
  }

  draw(members, {leader, voters = []}) {
    const signature = JSON.stringify([leader, voters, members.map((each) => [each.name, each.state, each.tags])]);
    if (signature === this.signature) {
      return;
    }
    this.signature = signature;
    const versions = [...new Set(members.map(versionOf))].sort();
    const kind = (version) => `version-${versions.indexOf(version) % VERSIONS}`;
    const roleOf = ({name}) => (name === leader ? 'leader' : voters.includes(name) ? 'voter' : '');
    const rank = (member) => (roleOf(member) ? 0 : member.state !== 'alive' ? 1 : 2);
    const named = new Set([...members].sort((one, other) => rank(one) - rank(other)).slice(0, MOST_NAMED)
        .filter((member) => members.length <= MOST_NAMED || rank(member) < 2));
    const tile = (member) => {
      const trouble = {suspect: 'warn', dead: 'bad'}[member.state];
      const words = [roleOf(member), trouble && member.state, versions.length > 1 && versionOf(member)].filter(Boolean);
      const classes = `${kind(versionOf(member))} ${roleOf(member)} ${member.state}`;
      return named.has(member)
        ? element('li', {class: `tile ${classes}`}, element('b', {class: trouble}, member.name),
            element('small', {}, words.join(', ') || 'member'))
        : element('li', {class: `dot ${classes}`, title: [member.name, ...words].join(', ')});
    };
    const zones = [...new Set(members.map(zoneOf))].sort();
    this.picture.replaceChildren(...zones.map((zone) => {
      const here = members.filter((member) => zoneOf(member) === zone);
      return element('div', {class: 'zone'},
          element('h3', {}, `${zone ? `Zone ${zone}: ` : zones.length > 1 ? 'No zone: ' : ''}${count(here.length, 'member')}`),
          element('ul', {}, ...here.filter((member) => named.has(member)).map(tile)),
          element('ul', {'aria-hidden': 'true'}, ...here.filter((member) => !named.has(member)).map(tile)));
    }));
    this.legend.replaceChildren(...(versions.some(Boolean) ? versions : []).map((version) =>
      element('span', {}, element('i', {class: `dot ${kind(version)}`}),
          `${version ? `version ${version}` : 'no version'}: ${members.filter((each) => versionOf(each) === version).length}`)));
  }
}

/** A member that has left is not expected back, nor is a transient one that has failed. */
export function isGone(member, status) {
  return member.state === 'left' || status.gone.includes(member.name);
}

const versionOf = (member) => member.tags['app-version'] ?? '';
const zoneOf = (member) => member.tags.zone ?? '';

function facts({store}) {
  if (!store) {
    return [['Store', 'This node takes no part']];
  }
  const {leader, used_bytes: used, limit_bytes: limit, backup_age_ms: age, arbiter} = store;
  return [
    ['Leader', leader || state('bad', 'none')],
    ['Store', limit ? `${bytes(used)} of ${bytes(limit)}` : 'no replica here'],
    ['Last backup', age !== undefined ? `${duration(age)} ago` : store.backs_up ? `none seen by this node` : 'none is scheduled'],
    ['Arbiter', ...(!arbiter ? ['none']
      : [arbiter.problem ? state('bad', 'does not work') : state('ok', 'works'), element('small', {}, arbiter.place)])],
  ];
}

function sentence({type, name, node, term, count: number}) {
  switch (type) {
    case 'leader': return name ? `${name} leads the store, in term ${term}` : 'The store has no leader';
    case 'worker': return `The worker ${name} runs on ${node}`;
    case 'slots': return `${count(number, 'slot')} of ${name} started on ${node}`;
    case 'sessions': return `${name} lost ${count(number, 'session')}`;
    default: return name ? `${name}: ${type}` : type;
  }
}

function reason(evidence) {
  if (evidence?.refused) {
    return `its port has refused ${evidence.observers.join(', ')}`;
  }
  return evidence ? `silent for ${(evidence.silence_ms / 1000).toFixed(1)} s, phi ${evidence.phi.toFixed(1)}, observed by ${
    evidence.observers.join(', ')}` : '';
}

/** A small chart. Its caption has the latest values, also for those who do not see it. */
class Chart {

  /** @param series the field of each, and its name */
  constructor(title, format, ...series) {
    this.format = format;
    this.series = series;
    this.latest = element('span');
    this.area = element('div', {'aria-hidden': 'true'});
    this.element = element('figure', {}, element('figcaption', {}, element('b', {}, title), this.latest), this.area);
    new ResizeObserver(() => this.plot?.setSize(this.size())).observe(this.area);
  }

  size() {
    return {width: this.area.clientWidth, height: 140};
  }

  show(trends) {
    this.latest.replaceChildren(...this.series.flatMap(([field, name], i) => {
      const value = trends[field].findLast((each) => each !== null);
      return value === undefined ? [] : [element('span', {}, name && element('i', {class: `dot version-${i}`}),
          `${name} ${this.format(value)}`.trim())];
    }));
    const data = [trends.at_ms.map((at) => at / 1000), ...this.series.map(([field]) => trends[field])];
    this.plot ??= this.create(data);
    this.plot.setData(data);
  }

  create(data) {
    const colour = (name) => () => getComputedStyle(document.documentElement).getPropertyValue(name);
    const axis = {stroke: colour('--quiet'), grid: {stroke: colour('--line'), width: 1}, ticks: {show: false}};
    const clock = (at) => new Date(at * 1000).toLocaleTimeString([], {hour: '2-digit', minute: '2-digit', hour12: false});
    const steps = this.format === bytes ? {incrs: Array.from({length: 44}, (none, bits) => 2 ** bits)} : {};
    return new uPlot({
      ...this.size(),
      legend: {show: false},
      cursor: {show: false},
      padding: [10, 16, 0, 0],
      scales: {
        x: {range: ({data: [times]}) => {
          const last = times.at(-1) ?? Date.now() / 1000;
          return [Math.min(times[0] ?? last, last - SHORTEST), last];
        }},
        y: {range: (plot, least, most) => [0, 1.1 * most || 1]},
      },
      axes: [{...axis, size: 26, space: 70, incrs: [60, 120, 300, 600, 3600], values: (plot, ticks) => ticks.map(clock)},
        {...axis, size: 72, space: 34, ...steps, values: (plot, ticks) => ticks.map(this.format)}],
      series: [{}, ...this.series.map((each, i) => ({stroke: colour(`--version-${i}`), width: 2, points: {show: false}}))],
    }, data, this.area);
  }
}
