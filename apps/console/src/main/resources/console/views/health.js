// The health view: the doctor's findings and recommended actions.

import {h, renew} from '../dom.js';
import {get} from '../net.js';
import {silentBroker} from '../outage.js';
import {t, tn, addWords, currentLanguage} from '../words.js';
import {backupFacts} from './backup.js';

addWords({
  en: {he_nomajority: 'majority lost: {n} of {all} voters reachable'},
  ko: {he_nomajority: '과반수 상실: 투표자 {all}개 중 {n}개 응답'},
});

const EVERY_MS = 3000;
const KIND = {HIGH: 'bad', MEDIUM: 'warn', LOW: 'good'};

export const problemsOf = ({findings}) => (findings ?? []).filter(f => f.severity !== 'LOW');

/** Describes a metadata quorum whose majority this broker cannot reach. A controller elsewhere may still reach it. */
function lostMajority({node, quorum, brokers}) {
  if (!quorum || (quorum.leader >= 0 && quorum.leader !== node)) return null;
  const n = quorum.voters.filter(id => id === node || brokers.some(b => b.id === id && b.heard)).length;
  const all = quorum.voters.length;
  return all > 0 && 2 * n <= all && t('he_nomajority', {n, all});
}

/** Returns the state of the cluster as [good, warn or bad; text]. It is good only if it is known. */
export function summary(state) {
  const p = state.pulse;
  if (state.silent) return ['bad', state.silent.status ? t('outdated') : silentBroker(p)];
  if (!p) return ['warn', t('loading')];
  const away = p.brokers.filter(b => !b.live).map(b => b.id);
  if (p.waitsFor.length && !p.brokers.length) return ['warn', t('starting')];
  // Without a controller, the metadata does not show which brokers and partitions have failed since.
  const minority = lostMajority(p);
  if (minority) return ['bad', minority];
  if (!p.quorum || p.quorum.leader < 0) return ['bad', t('nocontroller')];
  if (p.offline) return ['bad', tn('offline', p.offline)];
  if (away.length) return ['warn', tn('away', away.length, {list: away.join(', ')})];
  if (p.behind) return ['warn', tn('behind', p.behind)];
  const problems = problemsOf(state);
  const isCritical = problems.some(f => f.severity === 'HIGH');
  if (problems.length) return [isCritical ? 'bad' : 'warn', tn('problems', problems.length)];
  if ((p.may.cluster || p.team) && !state.findings) return ['warn', t('unchecked')];
  if (p.moving) return ['good', tn('moving', p.moving)];
  return ['good', t('well')];
}

/** Returns the severity, the description and the remedy of a finding. */
export const findingOf = f => [
  h('span', {class: 'pill ' + KIND[f.severity]}, t(f.severity)),
  h('b', {}, f[currentLanguage()].what),
  h('p', {class: 'soft'}, f[currentLanguage()].remedy, f.procedure && h('code', {class: 'procedure'}, f.procedure)),
];

export const findingList = findings => findings.map(f => h('div', {class: 'finding'}, findingOf(f)));

export function open(main) {
  const body = h('div', {class: 'card'}, t('loading'));
  const backupCard = h('section', {class: 'card', id: 'backup', hidden: true});
  main.append(h('div', {class: 'head'}, h('h1', {}, t('health'))), body, backupCard);
  let asked = 0;

  async function load(state) {
    asked = Date.now();
    const {findings, backup} = await get('findings');
    state.findings = findings;
    renew(
      body,
      findings.length ? findingList(findings) : h('p', {class: 'empty'}, h('b', {class: 'goodtext'}, t('nofindings'))),
      h('p', {class: 'soft'}, t('checked')),
    );
    backupCard.hidden = !backup;
    if (backup) renew(backupCard, backupFacts(backup));
  }

  return {
    async beat(state, changed) {
      if (changed || Date.now() - asked > EVERY_MS) {
        try {
          await load(state);
        } catch (failure) {
          backupCard.hidden = true;
          renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
        }
      }
    },
  };
}
