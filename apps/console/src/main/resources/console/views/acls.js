// The ACLs tab of the Security view.

import {h} from '../dom.js';
import {t} from '../words.js';
import {rowButton, actionTable} from './security-forms.js';
import {word, userOf, resourceOf, describe, grant, addAcl, removeAcl, removeAll} from './acl-dialogs.js';

export const empty = 'sec_noacls';
export const isOffered = may => may.describe;

export function hint({principal}) {
  return principal
    ? [
        h('b', {}, t('sec_onlyuser', {user: userOf(principal)})),
        ' · ',
        h('a', {href: '#/security/acls'}, t('sec_showall')),
      ]
    : t('sec_aclshint');
}

export function buttons({may, principal, done}) {
  return may.alter
    ? [
        h('button', {class: 'main', onclick: () => grant(principal, done)}, t('sec_grant')),
        h('button', {onclick: () => addAcl(principal, may.operations, done)}, t('sec_addacl')),
        principal
          ? h('button', {class: 'danger', onclick: () => removeAll(principal, done)}, t('sec_removeall'))
          : null,
      ]
    : null;
}

export function list(acls, {may, done}) {
  return actionTable(
    [[t('user')], [t('sec_permission')], [t('sec_operation')], [t('sec_resource')], [t('host')]],
    acls.map(acl => [
      h('a', {href: '#/security/acls?' + new URLSearchParams({principal: acl.principal})}, userOf(acl.principal)),
      h('span', {class: acl.permission === 'DENY' ? 'badtext' : 'goodtext'}, acl.permission),
      word(acl.operation),
      resourceOf(acl),
      acl.host === '*' ? t('sec_anyhost') : acl.host,
      may.alter ? rowButton(t('sec_remove'), describe(acl), () => removeAcl(acl, done)) : null,
    ]),
  );
}
