// The dialogs that add and remove ACLs. Each shows the ACLs that the broker will change, and any unexpected effects.

import {h, fill} from '../dom.js';
import {get, post} from '../net.js';
import {t, tn} from '../words.js';
import {previewOf} from './consequences.js';
import {field, choice, pair, securityDialog, hasOptionLike} from './security-forms.js';

/** The command line reads a word of this form as a principal, and any other word as a user name. */
const PRINCIPAL = /^[A-Z][A-Za-z]*:.+$/;
const CLUSTER = 'kafka-cluster';
const TASKS = {read: '--read', write: '--write', group: '--group', transactionalId: '--transactional-id'};

export const word = constant => constant.toLowerCase().replaceAll('_', '-');
/** Quotes a name with surrounding spaces, which would otherwise look like another name. */
const exact = name => (name === name.trim() ? name : `"${name}"`);
export const userOf = principal =>
  principal === 'User:*' ? t('sec_everyone') : exact(principal.replace(/^User:/, ''));
const isAdministrative = ({permission, type, operation}) =>
  permission === 'ALLOW' && type === 'CLUSTER' && ['ALTER', 'ALL'].includes(operation);
const principalOf = user => (PRINCIPAL.test(user) ? user.replace(/:\s*/, ':') : 'User:' + user);

export function resourceOf({type, pattern, name}) {
  if (pattern === 'PREFIXED') return `${word(type)} ${exact(name)}* (${t('sec_prefix')})`;
  if (name === '*') return `${word(type)} * (${t('sec_every')})`;
  return type === 'CLUSTER' && name === CLUSTER ? word(type) : `${word(type)} ${exact(name)}`;
}

export function describe(acl) {
  return [
    userOf(acl.principal),
    acl.permission,
    `${word(acl.operation)} ${resourceOf(acl)}`,
    acl.host === '*' ? [] : `${t('host')} ${acl.host}`,
  ]
    .flat()
    .join(' · ');
}

/** Returns the argument that denotes a principal, or null if there is none. */
function userArgument(principal) {
  if (!PRINCIPAL.test(principal)) return null;
  const name = principal.replace(/^User:/, '');
  return PRINCIPAL.test(name) || hasOptionLike(name) ? principal : name;
}

/** Returns the command for exactly this ACL, or null. For example, the command line reads a trailing * as a prefix. */
function aclCommand(verb, {principal, permission, operation, type, pattern, name, host}) {
  const user = userArgument(principal);
  const isPrefix = pattern === 'PREFIXED';
  const isExact =
    type === 'CLUSTER'
      ? !isPrefix && name === CLUSTER
      : !hasOptionLike(name) && (isPrefix || name === '*' || !name.endsWith('*'));
  if (user === null || !isExact) return null;
  return [
    'acl',
    verb,
    user,
    word(operation),
    word(type),
    type !== 'CLUSTER' && name + (isPrefix ? '*' : ''),
    permission === 'DENY' && '--deny',
    host !== '*' && ['--from', host],
  ];
}

/** The fields that correspond to the options --read, --write, --group, --transactional-id and --admin. */
export function taskFields() {
  const [read, write, group, transactionalId] = Object.keys(TASKS).map(name => field(t('sec_' + name), {name}));
  return [
    pair(read, write, group, transactionalId),
    h('p', {class: 'soft'}, t('sec_taskshint')),
    h('label', {}, h('input', {type: 'checkbox', name: 'admin', value: 'true'}), t('sec_admin')),
  ];
}

export function taskValues(data) {
  return Object.fromEntries(
    [...Object.keys(TASKS), 'admin'].filter(name => data.get(name)).map(name => [name, data.get(name)]),
  );
}

/** Returns the command line options for the task fields, or null if a name would be read as an option. */
export function taskOptions(data) {
  const given = Object.entries(TASKS)
    .map(([name, option]) => {
      const text = data.get(name) ?? '';
      return [option, (['read', 'write'].includes(name) ? text.split(/[ \t,]+/) : [text]).filter(Boolean)];
    })
    .filter(([, names]) => names.length > 0);
  return given.some(([, names]) => hasOptionLike(...names)) ? null : [given, data.has('admin') && '--admin'];
}

/**
 * Returns the preview of a dialog that adds or removes ACLs. `values(data)` returns null while the form is incomplete.
 * `effects(given)` previews an action that does more than that.
 */
export function preview(verb, values, effects = given => previewOf('security/acls/' + verb, given)) {
  let shown = null;
  const ask = given => get('security/acls/' + verb, given);
  return {
    values,
    unchanged: async () => JSON.stringify(await ask(shown.given)) === JSON.stringify(shown.change),
    async load(given) {
      shown = {given, change: await ask(given)};
      const {total, acls} = shown.change;
      const {elements} = await effects(given);
      return h(
        'div',
        {class: 'acl-preview'},
        h('p', {}, total ? tn(verb === 'add' ? 'sec_adds' : 'sec_removes', total) : t('sec_noacls')),
        total
          ? h(
              'ul',
              {},
              acls.map(acl => h('li', {}, describe(acl))),
              total > acls.length ? h('li', {}, tn('sec_more', total - acls.length)) : null,
            )
          : null,
        elements,
        verb === 'add' && acls.some(isAdministrative) ? h('p', {class: 'warntext'}, t('sec_administrative')) : null,
      );
    },
  };
}

/** `values(data)` returns the parameters of the request, and `isComplete(data)` whether they can be previewed. */
function changeDialog(verb, {title, button, fields, values, isComplete = () => true, command, done}) {
  return securityDialog({
    title,
    button,
    danger: verb === 'remove',
    fields,
    command,
    preview: preview(verb, data => (isComplete(data) ? values(data) : null)),
    submit: data => post('security/acls/' + verb, values(data)).then(done),
  });
}

const userField = principal =>
  field(t('sec_principal'), {name: 'user', required: true, value: principal ? userArgument(principal) : null});
const hostField = () => field(t('sec_from'), {name: 'host', placeholder: '10.0.0.0/8'});
const hostOf = data => data.get('host') || '*';

/** Grants the permissions for tasks such as reading a topic. */
export function grant(principal, done) {
  changeDialog('add', {
    title: t('sec_grant'),
    done,
    fields: [pair(userField(principal), hostField()), taskFields()],
    isComplete: data => data.get('user') !== '' && Object.keys(taskValues(data)).length > 0,
    values: data => ({principal: principalOf(data.get('user')), host: hostOf(data), ...taskValues(data)}),
    command(data) {
      const options = taskOptions(data);
      return (
        options && [
          'acl',
          'add',
          userArgument(principalOf(data.get('user') || 'USER')),
          options,
          hostOf(data) !== '*' && ['--from', hostOf(data)],
        ]
      );
    },
  });
}

/** Adds one ACL in Kafka's terms. `operations` contains the valid operations of each resource type. */
export function addAcl(principal, operations, done) {
  const options = constants => constants.map(each => [each, word(each)]);
  const operationsOf = type => options([...operations[type], 'ALL']);
  const aclOf = (data, user = data.get('user'), name = data.get('name')) => {
    const isCluster = data.get('type') === 'CLUSTER';
    const isPrefix = !isCluster && name.length > 1 && name.endsWith('*');
    return {
      principal: principalOf(user),
      permission: data.get('permission'),
      operation: data.get('operation'),
      type: data.get('type'),
      pattern: isPrefix ? 'PREFIXED' : 'LITERAL',
      name: isCluster ? CLUSTER : isPrefix ? name.slice(0, -1) : name,
      host: hostOf(data),
    };
  };
  const {form} = changeDialog('add', {
    title: t('sec_addacl'),
    button: t('sec_add'),
    done,
    fields: pair(
      userField(principal),
      choice(t('sec_permission'), 'permission', [
        ['ALLOW', 'ALLOW'],
        ['DENY', 'DENY'],
      ]),
      choice(t('sec_type'), 'type', options(Object.keys(operations))),
      field(t('sec_name'), {name: 'name', required: true}),
      choice(t('sec_operation'), 'operation', operationsOf('TOPIC')),
      hostField(),
    ),
    isComplete: data => data.get('user') !== '' && data.get('name') !== '',
    values: data => aclOf(data),
    command: data => aclCommand('add', aclOf(data, data.get('user') || 'USER', data.get('name') || 'NAME')),
  });
  // This runs before the listeners of the form, which therefore see the new operation.
  form.elements.type.addEventListener('input', ({target}) => {
    fill(
      form.elements.operation,
      operationsOf(target.value).map(([value, text]) => h('option', {value}, text)),
    );
    form.elements.name.disabled = target.value === 'CLUSTER';
  });
}

/** Adds an ACL that the broker has suggested. */
export function addSuggested(acl, done) {
  changeDialog('add', {
    title: t('sec_addacl'),
    button: t('sec_add'),
    values: () => acl,
    command: () => aclCommand('add', acl),
    done,
  });
}

export function removeAcl(acl, done) {
  changeDialog('remove', {
    title: t('sec_removeacl'),
    values: () => acl,
    command: () => aclCommand('remove', acl),
    done,
  });
}

export function removeAll(principal, done) {
  const user = userArgument(principal);
  changeDialog('remove', {
    title: t('sec_removeall'),
    values: () => ({principal, all: true}),
    command: () => user && ['acl', 'remove', user, '--all'],
    done,
  });
}
