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
  const password = h('input', {name: 'password', type: 'password', required: true, autocomplete: 'current-password'});
  const form = h(
    'form',
    {
      class: 'card stack login',
      onsubmit: async event => {
        event.preventDefault();
        try {
          await post('login', Object.fromEntries(new FormData(form)));
          enter();
        } catch (failure) {
          error.textContent =
            failure.status === 401
              ? t('wrongpassword')
              : failure.isUncertain && !failure.status
                ? t('noresponse')
                : failure.message;
          password.value = '';
          password.focus();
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
    h('button', {class: 'main'}, t('login')),
    h('p', {class: 'soft'}, t('loginhint')),
  );
  main.append(form);
  form.elements.user.focus();
  return {async beat() {}};
}
