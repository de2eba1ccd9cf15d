// The Teams tab of the Security view, which is read-only.

import {h, bytes} from '../dom.js';
import {t} from '../words.js';
import {actionTable} from './security-forms.js';

export const empty = 'sec_noteams';
export const isOffered = may => may.describe;
export const hint = () => t('sec_teamshint');
export const buttons = () => null;

export function list(teams) {
  const heads = ['team', 'teamprefix', 'teammembers', 'teampartitions', 'teamstored', 'teamrules'];
  return actionTable(
    heads.map(key => [t('sec_' + key)]),
    teams.map(team => [
      h('b', {}, team.name),
      team.prefix,
      String(team.members),
      usage(team.partitions, team.limits.partitions, String),
      usage(team.storedBytes, team.limits.storageBytes, bytes),
      team.rules.join(', '),
      null,
    ]),
  );
}

function usage(used, limit, format) {
  return (typeof used === 'number' ? format(used) : t('unknown')) + (limit ? ' / ' + format(limit) : '');
}
