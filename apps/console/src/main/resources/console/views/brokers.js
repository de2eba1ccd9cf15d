// The brokers view: the broker list, and a single broker with its charts, settings and maintenance actions.

import {h, fill} from '../dom.js';
import {bytes, count, ifCurrent} from '../figures.js';
import {actionDialog, confirmationField} from '../dialog.js';
import {get, post} from '../net.js';
import {t, tn, addWords} from '../words.js';
import {rangedCharts} from './charts.js';
import {findingList} from './health.js';
import {listTable, reloading} from './listing.js';

addWords({
  en: {
    br_online: 'online',
    br_drained: 'drained',
    br_draining: 'not drained: leads {n}',
    br_stranded_1:
      'Broker {id} remains the leader of {partitions}, which has no replica on another broker in service. Stopping the broker takes this partition offline.',
    br_stranded:
      'Broker {id} remains the leader of {n} partitions that have no replica on another broker in service ({partitions}). Stopping the broker takes them offline.',
    br_paused: 'Balancing is paused, so no leader moves until it is resumed.',
    br_decommissioned: 'decommissioned',
    br_address: 'Address',
    br_rack: 'Rack',
    br_version: 'Version',
    br_leaders: 'Leaders',
    br_data: 'Data',
    br_received: 'Received',
    br_sent: 'Sent',
    br_free: '{size} free',
    br_unknown: 'Broker {id} is not registered.',
    br_defaults: 'Settings with default values ({n})',
    br_drain: 'Drain',
    br_drainhint:
      'Leaders move from broker {id} to other brokers. It keeps its replicas, and receives no new ones until you return it to service.',
    br_undrain: 'Return to service',
    br_undrainhint: 'Broker {id} receives leaders and replicas again.',
    br_decommission: 'Decommission',
    br_decommissionhint:
      'All replicas ({n}) move from broker {id} to other brokers. It is unregistered once it is empty, no longer a voter, and stopped.',
    br_remaining_1: 'Only 1 other broker is in service, so each partition will have a single replica.',
    br_remaining: '{n} other brokers are in service, so no partition will have more than {n} replicas.',
    br_confirm: 'Type the broker ID to confirm',
  },
  ko: {
    br_online: '온라인',
    br_drained: '드레인됨',
    br_draining: '드레인 미완료: 리더 {n}개',
    br_stranded:
      '서비스 중인 다른 브로커에 복제본이 없는 파티션 {n}개({partitions})의 리더는 {id}번 브로커에 남습니다. 이 브로커를 중지하면 해당 파티션이 오프라인이 됩니다.',
    br_paused: '밸런싱이 일시 중지되어 있으므로 재개할 때까지 리더가 이동하지 않습니다.',
    br_decommissioned: '폐기 대상',
    br_address: '주소',
    br_rack: '랙',
    br_version: '버전',
    br_leaders: '리더',
    br_data: '데이터',
    br_received: '수신',
    br_sent: '송신',
    br_free: '여유 {size}',
    br_unknown: '{id}번 브로커는 등록되어 있지 않습니다.',
    br_defaults: '기본값을 사용하는 설정({n}개)',
    br_drain: '드레인',
    br_drainhint:
      '{id}번 브로커의 리더를 다른 브로커로 옮깁니다. 복제본은 유지되며, 서비스에 복귀할 때까지 새 복제본을 받지 않습니다.',
    br_undrain: '서비스 복귀',
    br_undrainhint: '{id}번 브로커가 다시 리더와 복제본을 받습니다.',
    br_decommission: '폐기',
    br_decommissionhint:
      '{id}번 브로커의 복제본 {n}개를 모두 다른 브로커로 옮깁니다. 복제본이 없고 투표자가 아닌 상태에서 중지되면 등록이 해제됩니다.',
    br_remaining: '서비스 중인 다른 브로커가 {n}개이므로 파티션의 복제본은 최대 {n}개가 됩니다.',
    br_confirm: '확인하려면 브로커 ID를 입력하세요',
  },
});

const EVERY_MS = 5000;
const FULL_PERCENT = 85;
const CHARTS = ['c_records', 'c_bytes', 'c_disk', 'c_produce'];

/** Returns the brokers of the pulse with their details. */
export async function loadBrokers(state) {
  const {brokers, ...may} = await get('brokers');
  return {...may, brokers: state.pulse.brokers.map(b => ({...b, ...brokers.find(({id}) => id === b.id)}))};
}

/** Marks a broker that is out of service. A drain is not finished while the broker leads partitions. */
export const modeOf = ({mode}, leads) =>
  mode !== 'open' &&
  h('span', {class: 'tag warn'}, t('br_' + (mode === 'drained' && leads > 0 ? 'draining' : mode), {n: count(leads)}));

function stateOf(b, {quorum}) {
  const tag = (key, kind = '') => h('span', {class: 'tag ' + kind}, t(key));
  return h(
    'span',
    {class: 'tags'},
    !b.live ? tag('gone', 'bad') : b.disk ? tag('br_online') : tag('unreachable', 'warn'),
    modeOf(b, b.leads),
    b.live && quorum?.leader === b.id && tag('controller', 'quiet'),
  );
}

/** Warns of the partitions that a drain leaves on the broker. */
const strandedOf = ({id, drain: {stranded, partitions}}) =>
  stranded > 0 && h('p', {class: 'warntext'}, tn('br_stranded', stranded, {id, partitions}));

export function diskOf({disk}) {
  if (!disk?.totalBytes) return h('span', {class: 'soft'}, t('unknown'));
  const percent = Math.round(100 - (100 * disk.usableBytes) / disk.totalBytes);
  const fullness = disk.low ? 'bad' : percent >= FULL_PERCENT ? 'behind' : null;
  return h(
    'span',
    {class: 'meter', title: disk.path},
    h('span', {class: 'bar', 'aria-hidden': 'true'}, h('i', {class: fullness, 'width%': percent})),
    h('span', {}, percent + '%', h('small', {class: 'soft'}, ' · ' + t('br_free', {size: bytes(disk.usableBytes)}))),
  );
}

export const rateOf = n => (n === undefined ? '–' : t('persecond', {n: bytes(n)}));

export const brokerLink = b => h('a', {href: '#/brokers/' + b.id}, t('broker', b));

/** The facts about a broker by text key, as [value, class of the column]. */
const FACTS = {
  broker_: [brokerLink],
  state: [stateOf],
  br_address: [b => h('small', {}, h('code', {}, b.address)), 'minor'],
  br_rack: [b => b.rack || '–', 'minor'],
  br_version: [b => h('span', {title: b.version}, b.version?.split(' ')[0] ?? '–'), 'minor'],
  br_leaders: [(b, pulse) => ifCurrent(pulse, count(b.leads)), 'num'],
  replicas: [b => count(b.copies), 'num'],
  late: [(b, pulse) => ifCurrent(pulse, h('span', {class: b.behind > 0 && 'warntext'}, count(b.behind))), 'num'],
  br_data: [b => (b.load ? bytes(b.load.bytes) : '–'), 'num'],
  br_received: [b => rateOf(b.rates?.received), 'num minor'],
  br_sent: [b => rateOf(b.rates?.sent), 'num'],
  disk: [diskOf],
};
const title = key => t(key).replace(/^./, first => first.toUpperCase());

export const brokerTable = (brokers, pulse, keys = Object.keys(FACTS)) =>
  listTable(
    keys.map(key => [title(key), FACTS[key][1]]),
    brokers.map(b => keys.map(key => FACTS[key][0](b, pulse))),
  );

export function open(main, {argument, values, state}) {
  if (argument) return one(main, argument, values, state);
  const body = h('div', {class: 'card'}, t('loading'));
  main.append(h('div', {class: 'head'}, h('h1', {}, t('brokers'))), body);
  const listed = Object.keys(FACTS).filter(key => key !== 'br_received');
  const draw = ({brokers, findings}) => [brokerTable(brokers, state.pulse, listed), findingList(findings)];
  return reloading(body, EVERY_MS, () => loadBrokers(state), draw);
}

function one(main, id, values, state) {
  const actions = h('div', {class: 'row'});
  const facts = h('section', {class: 'card row facts'}, t('loading'));
  const warning = h('div', {role: 'status', hidden: true});
  const settings = h('section', {class: 'card', hidden: true}, t('loading'));
  const charts = rangedCharts(state, 'brokers/' + encodeURIComponent(id), values, {keys: CHARTS, broker: Number(id)});
  charts.grid.classList.add('pairs');
  main.append(
    h(
      'div',
      {class: 'head'},
      h('a', {href: '#/brokers'}, t('brokers')),
      h('span', {class: 'soft'}, '/'),
      h('h1', {}, t('broker', {id})),
      h('span', {class: 'grow'}),
      actions,
    ),
    h('div', {class: 'stack'}, warning, facts, charts.ranges, charts.missing, charts.grid, settings),
  );

  function drawFacts({mayAlter, maySeeSettings, balancing, brokers}) {
    const broker = brokers.find(b => String(b.id) === id);
    const buttons = broker && mayAlter ? ACTIONS[broker.mode] : null;
    const button = name =>
      h('button', {id: name, onclick: () => act(name, broker, brokers, balancing)}, t('br_' + name));
    fill(actions, buttons?.map(button));
    // A broker that reports no version is offline.
    settings.hidden = !maySeeSettings || !broker?.version;
    fill(warning, broker?.mode === 'drained' && strandedOf(broker));
    warning.hidden = !warning.firstChild;
    if (!broker) return t('br_unknown', {id});
    return Object.entries(FACTS)
      .slice(1)
      .map(([key, [of]]) => h('div', {}, h('div', {class: 'soft'}, title(key)), of(broker, state.pulse)));
  }

  function drawSettings({settings: all}) {
    const table = rows =>
      listTable(
        [[t('setting')], [t('value')], [t('source')]],
        rows.map(s => [h('code', {}, s.name), h('span', {title: s.value}, s.formatted || '–'), t('src_' + s.source)]),
      );
    const defaults = all.filter(s => s.source === 'DEFAULT');
    const open = settings.querySelector('details')?.open;
    return [
      h('h2', {}, t('settings')),
      table(all.filter(s => s.source !== 'DEFAULT')),
      h('details', {open}, h('summary', {}, t('br_defaults', {n: defaults.length})), table(defaults)),
    ];
  }

  const parts = [
    reloading(facts, EVERY_MS, () => loadBrokers(state), drawFacts),
    reloading(settings, 60_000, () => get('broker/settings', {broker: id}), drawSettings),
  ];
  return {
    async beat(_, changed) {
      await Promise.all([charts.beat(), parts[0].beat(state, changed)]);
      if (!settings.hidden) await parts[1].beat(state, changed);
    },
    turn: to => to.argument === id && charts.turn(to),
    close: charts.close,
  };
}

/** The actions that each mode offers. */
const ACTIONS = {open: ['drain', 'decommission'], drained: ['undrain', 'decommission'], decommissioned: ['undrain']};

function act(name, broker, brokers, balancing) {
  const {id, copies} = broker;
  const danger = name === 'decommission';
  const others = brokers.filter(b => b.id !== id && b.live && b.mode === 'open').length;
  actionDialog({
    title: `${t('br_' + name)}: ${t('broker', {id})}`,
    button: t('br_' + name),
    danger,
    fields: [
      h('p', {}, t(`br_${name}hint`, {id, n: count(copies)})),
      name === 'drain' && strandedOf(broker),
      name === 'drain' && balancing === false && h('p', {class: 'warntext'}, t('br_paused')),
      danger && others > 0 && h('p', {class: others < 3 && 'warntext'}, tn('br_remaining', others)),
      danger && confirmationField(t('br_confirm')),
    ],
    command: () => ['broker', name, id, danger && '--no-wait'],
    submit: data => post('broker/' + name, {broker: id, ...Object.fromEntries(data)}),
  });
}
