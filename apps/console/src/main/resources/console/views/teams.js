// The Teams tab of the Security view, which is read-only.

import {h} from '../dom.js';
import {bytes, count} from '../figures.js';
import {t} from '../words.js';
import {userOf} from './acl-dialogs.js';
import {actionTable} from './security-forms.js';

export const empty = 'sec_noteams';
export const isOffered = may => may.describe;
export const hint = () => t('sec_teamshint');
export const buttons = () => null;

export function list(teams) {
  const heads = [
    'team',
    'teamprefix',
    'teammembers',
    'teampartitions',
    'teamstored',
    'teamrules',
    'teamowners',
    'teamrates',
  ];
  return actionTable(
    heads.map(key => [t('sec_' + key)]),
    teams.map(team => [
      [
        h('a', {href: '#/team/' + encodeURIComponent(team.name)}, h('b', {}, team.name)),
        team.isFull && [' ', h('span', {class: 'pill bad'}, t('sec_teamfull'))],
      ],
      team.prefix,
      count(team.members),
      usage(team.partitions, team.limits.partitions, count),
      usage(team.storedBytes, team.limits.storageBytes, bytes),
      team.rules.join(', '),
      team.owners.map(userOf).join(', '),
      [team.limits.produceRate, team.limits.consumeRate].map(rate => (rate ? bytes(rate) + '/s' : '–')).join('; '),
      null,
    ]),
  );
}

function usage(used, limit, format) {
  return format(used) + (limit ? ' / ' + format(limit) : '');
}
