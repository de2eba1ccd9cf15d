// The Users tab of the Security view. A password is sent only in the body of a request, and is never part of a command.

import {h} from '../dom.js';
import {count} from '../figures.js';
import {confirmationField} from '../dialog.js';
import {post} from '../net.js';
import {t} from '../words.js';
import {consequences, previewOf} from './consequences.js';
import {field, pair, rowButton, actionTable, securityDialog, hasOptionLike} from './security-forms.js';
import {taskFields, taskOptions, taskValues, preview} from './acl-dialogs.js';

export const empty = 'sec_nousers';
export const isOffered = may => may.describe;
export const hint = ({may}) => t(may.logins ? 'sec_usershint' : 'sec_nologins');

export function buttons(context) {
  return context.may.alter && context.may.logins
    ? h('button', {class: 'main', onclick: () => create(context)}, t('sec_createuser'))
    : null;
}

export function list(users, context) {
  const {may, self} = context;
  return actionTable(
    [[t('user')], [t('sec_mechanisms')], [t('sec_acls'), 'num']],
    users.map(({name, mechanisms, acls}) => [
      h('b', {}, name),
      mechanisms.join(', '),
      may.authorizer
        ? h(
            'a',
            {
              href: '#/security/acls?' + new URLSearchParams({principal: 'User:' + name}),
              'aria-label': t('sec_onlyuser', {user: name}) + ': ' + acls,
            },
            count(acls),
          )
        : t('sec_unrestricted'),
      may.alter
        ? [
            rowButton(t('sec_changepassword'), name, () => changePassword(name, context)),
            name === self ? null : rowButton(t('sec_delete'), name, () => remove(name, context)),
          ]
        : null,
    ]),
  );
}

function passwordFields() {
  const attributes = {type: 'password', required: true, autocomplete: 'new-password'};
  return [
    pair(
      field(t('sec_newpassword'), {name: 'password', ...attributes}),
      field(t('sec_repeat'), {name: 'repeated', ...attributes}),
    ),
    isSecureContext ? null : h('p', {class: 'warntext'}, t('sec_unencrypted')),
  ];
}

function password(data) {
  if (data.get('password') !== data.get('repeated')) throw new Error(t('sec_mismatch'));
  return data.get('password');
}

function create({may, done}) {
  securityDialog({
    title: t('sec_createuser'),
    fields: [
      field(t('name'), {name: 'user', required: true, maxlength: 255}),
      passwordFields(),
      may.authorizer ? taskFields() : h('p', {class: 'warntext'}, t('sec_allaccess')),
    ],
    command(data) {
      const options = taskOptions(data);
      return options === null || hasOptionLike(data.get('user'))
        ? null
        : ['user', 'create', data.get('user') || 'NAME', '--ask-password', options];
    },
    submit: data =>
      post('security/users/create', {user: data.get('user'), password: password(data), ...taskValues(data)}).then(done),
  });
}

function changePassword(user, {done}) {
  securityDialog({
    title: t('sec_passwordof', {user}),
    button: t('sec_changepassword'),
    fields: [passwordFields(), h('p', {class: 'soft'}, t('sec_staysopen'))],
    preview: consequences('security/users/password', () => ({user})),
    command: () => (hasOptionLike(user) ? null : ['user', 'password', user, '--ask-password']),
    submit: data => post('security/users/password', {user, password: password(data)}).then(done),
  });
}

function remove(user, {may, done}) {
  securityDialog({
    title: t('sec_deleteuser'),
    danger: true,
    fields: [h('p', {}, t('sec_deletehint', {user}), ' ', t('sec_staysopen')), confirmationField(t('sec_confirmuser'))],
    preview: may.authorizer
      ? preview(
          'remove',
          () => ({principal: 'User:' + user, all: true}),
          () => previewOf('security/users/delete', {user}),
        )
      : consequences('security/users/delete', () => ({user})),
    command: () => (hasOptionLike(user) ? null : ['user', 'delete', user]),
    submit: data => post('security/users/delete', {user, confirm: data.get('confirm')}).then(done),
  });
}
