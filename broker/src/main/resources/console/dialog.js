// Modal dialogs for actions. Each dialog shows the equivalent dure command.

import {h} from './dom.js';
import {t, addWords} from './words.js';

addWords({
  en: {equivalent: 'Equivalent command'},
  ko: {equivalent: '같은 작업을 하는 명령'},
});

const CONTROL = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;
const ESCAPED = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}'\\]/gu;

/** Quotes text as one shell word without control characters, like the broker's ShellWord. */
export function shellWord(text) {
  if (/^[\w.,:/@%+-][\w.,:/@%+=-]*$/.test(text)) return text;
  if (!CONTROL.test(text)) return `'${text.replaceAll("'", "'\\''")}'`;
  const hex = (c) => [...new TextEncoder().encode(c)].map((byte) => '\\x' + byte.toString(16).padStart(2, '0')).join('');
  return `$'${text.replace(ESCAPED, hex)}'`;
}

/** Returns a dure command line. Arrays are flattened; null, undefined and false are omitted. */
export function commandLine(...words) {
  const given = words.flat(Infinity).filter((word) => word !== null && word !== undefined && word !== false);
  return ['./dure', ...given.map((word) => shellWord(String(word)))].join(' ');
}

/**
 * Opens a dialog with a form. `command(data)` returns the arguments of the equivalent command or a complete command line, and `submit(data)` performs
 * the action; both receive the FormData. The dialog closes if `submit` succeeds, and shows the error otherwise.
 */
export function actionDialog({title, fields, command, submit, button = title, danger = false}) {
  const code = h('code');
  const error = h('p', {class: 'badtext', role: 'alert'});
  const confirm = h('button', {class: danger ? 'danger' : 'main'}, button);
  const refresh = () => {
    const words = command(new FormData(form));
    code.textContent = typeof words === 'string' ? words : commandLine(words);
  };
  const form = h('form', {class: 'stack', oninput: refresh, onsubmit: async (event) => {
    event.preventDefault();
    confirm.disabled = true;
    try {
      await submit(new FormData(form));
      dialog.close();
    } catch (failure) {
      error.textContent = failure.message;
    } finally {
      confirm.disabled = false;
    }
  }}, h('h2', {}, title), fields, h('div', {class: 'command'}, h('span', {class: 'soft'}, t('equivalent')), code), error,
  h('div', {class: 'row'}, confirm, h('button', {type: 'button', onclick: () => dialog.close()}, t('cancel'))));
  const dialog = h('dialog', {class: 'action', 'aria-label': title, onclose: () => dialog.remove()}, form);
  document.body.append(dialog);
  refresh();
  dialog.showModal();
  return {dialog, form, refresh};
}
