// The login form. If the cluster has users, it is shown before any other view.

import {h} from '../dom.js';
import {post} from '../net.js';
import {t} from '../words.js';

/**
 * @param enter called after a successful login
 * @param isSessionLost whether the previous login had no effect
 */
export function open(main, enter, isSessionLost) {
  const error = h('p', {class: 'badtext', role: 'alert'}, isSessionLost && t('sessionlost'));
  const button = h('button', {class: 'main'}, t('login'));
  const password = h('input', {name: 'password', type: 'password', required: true, autocomplete: 'current-password'});
  const form = h(
    'form',
    {
      class: 'card stack login',
      onsubmit: async event => {
        event.preventDefault();
        button.disabled = true;
        try {
          await post('login', Object.fromEntries(new FormData(form)));
          enter();
        } catch (failure) {
          error.textContent = failure.status === 401 ? t('wrongpassword') : failure.message;
          password.value = '';
          password.focus();
        } finally {
          button.disabled = false;
        }
      },
    },
    h('h1', {}, t('login')),
    h(
      'label',
      {class: 'field'},
      t('user'),
      h('input', {
        name: 'user',
        required: true,
        maxlength: 255,
        autocomplete: 'username',
        autocapitalize: 'none',
        spellcheck: 'false',
      }),
    ),
    h('label', {class: 'field'}, t('password'), password),
    error,
    button,
    h('p', {class: 'soft'}, t('loginhint')),
  );
  main.append(form);
  form.elements.user.focus();
  return {async beat() {}};
}
