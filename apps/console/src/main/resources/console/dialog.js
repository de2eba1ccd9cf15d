// Modal dialogs for actions. Each dialog shows the equivalent dure command.

import {h, fill, rememberFocus} from './dom.js';
import {inTurn} from './net.js';
import {t, addWords} from './words.js';

addWords({
  en: {
    equivalent: 'Equivalent command',
    changedmeanwhile:
      'Nothing was changed, because the data has changed since it was shown. Close the dialog, and check it again.',
  },
  ko: {
    equivalent: '같은 작업을 하는 명령',
    changedmeanwhile: '표시된 뒤에 데이터가 바뀌어 아무것도 변경하지 않았습니다. 대화 상자를 닫고 다시 확인하세요.',
  },
});

const CONTROL = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;
const ESCAPED = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}'\\]/gu;

/** Quotes text as one shell word without control characters, like the broker's ShellWord. */
export function shellWord(text) {
  if (/^[\w.,:/@%+-][\w.,:/@%+=-]*$/.test(text)) return text;
  if (!CONTROL.test(text)) return `'${text.replaceAll("'", "'\\''")}'`;
  const hex = c => [...new TextEncoder().encode(c)].map(byte => '\\x' + byte.toString(16).padStart(2, '0')).join('');
  return `$'${text.replace(ESCAPED, hex)}'`;
}

/** Returns a dure command line. Arrays are flattened; null, undefined and false are omitted. */
export function commandLine(...words) {
  const given = words.flat(Infinity).filter(word => word !== null && word !== undefined && word !== false);
  return ['./dure', ...given.map(word => shellWord(String(word)))].join(' ');
}

/** Returns an option with its value for `commandLine`, or nothing if the value is empty. */
export function option(name, value) {
  if (!value) return [];
  return value.startsWith('-') ? [`${name}=${value}`] : [name, value];
}

/** Returns a name followed by options. A name that looks like an option is placed last, after "--". */
export function withName(name, ...options) {
  return name.startsWith('-') ? [options, '--', name] : [name, options];
}

/** Creates the field `confirm`, in which the user types the name of the resource. */
export function confirmationField(text) {
  return h(
    'label',
    {class: 'field'},
    h('span', {}, text),
    h('input', {name: 'confirm', required: true, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false'}),
  );
}

/** Shows a warning above the page, until another page is shown. */
export function warnOnPage(text) {
  document.getElementById('warning')?.remove();
  document.getElementById('main').prepend(h('p', {id: 'warning', class: 'warntext', role: 'alert'}, text));
}

/** Returns the values of a form. Text is trimmed, except a confirmation, because an existing name may have such spaces. */
export function valuesOf(form) {
  const data = new FormData(form);
  for (const {type, name, value} of form.querySelectorAll('input'))
    if (type === 'text' && name !== 'confirm' && data.has(name)) data.set(name, value.trim());
  return data;
}

/**
 * Opens a dialog with a form. `command(data)` returns the arguments of the equivalent command or a complete command line, and `submit(data)` performs
 * the action; both receive the FormData. The dialog closes if `submit` succeeds, and shows the error otherwise. An
 * action that takes several commands provides `commands(data)` instead.
 *
 * With a `preview`, the dialog shows the result of `preview.load(preview.values(data))`, and can be submitted only while
 * that result matches the form. `values` returns null while the form is incomplete.
 *
 * `unchanged(data)` reads again what the user's decision rests on, just before `submit`. If it resolves to false, nothing is
 * submitted. A `preview` may provide it. The dialog ends when the URL changes or the session ends (app.js).
 */
export function actionDialog({
  title,
  fields,
  command,
  commands = data => [command(data)],
  submit,
  preview,
  unchanged = preview?.unchanged,
  button = title,
  danger = false,
}) {
  const code = h('code');
  const error = h('p', {class: 'badtext', role: 'alert'});
  const confirm = h('button', {class: danger ? 'danger' : 'main'}, button);
  const result = preview && h('div', {class: 'preview', 'aria-live': 'polite'});
  const wanted = () => preview.values(valuesOf(form));
  /** The values of the preview that is shown, as JSON. */
  let previewed = null;
  let submitting = false;
  const enable = () => {
    confirm.disabled = submitting || (Boolean(preview) && previewed !== JSON.stringify(wanted()));
  };
  const loadPreview = inTurn(async () => {
    const values = wanted();
    if (previewed === JSON.stringify(values)) return;
    previewed = null;
    enable();
    try {
      fill(result, values && (await preview.load(values)));
      previewed = values && JSON.stringify(values);
    } catch (failure) {
      fill(result, h('p', {class: 'badtext'}, failure.message));
    }
    enable();
  });
  const refresh = () => {
    code.textContent = commands(valuesOf(form))
      .map(words => (typeof words === 'string' ? words : commandLine(words)))
      .join('\n');
    error.textContent = '';
    if (!preview) return;
    enable();
    loadPreview();
  };
  const form = h(
    'form',
    {
      class: 'stack',
      oninput: refresh,
      onsubmit: async event => {
        event.preventDefault();
        const data = valuesOf(form);
        submitting = true;
        enable();
        try {
          if (unchanged && !(await unchanged(data))) throw new Error(t('changedmeanwhile'));
          if (dialog.open) await submit(data);
          dialog.close();
        } catch (failure) {
          if (dialog.open) error.textContent = failure.message;
          else warnOnPage(`${title}: ${failure.message}`);
        } finally {
          submitting = false;
          enable();
        }
      },
    },
    h('h2', {}, title),
    fields,
    result,
    h('div', {class: 'command'}, h('span', {class: 'soft'}, t('equivalent')), code),
    error,
    h('div', {class: 'row'}, confirm, h('button', {type: 'button', onclick: () => dialog.close()}, t('cancel'))),
  );
  // A refresh may replace the button that opened the dialog, so that the browser cannot return the focus to it.
  const refocus = rememberFocus(document.getElementById('main'));
  const onclose = () => {
    dialog.remove();
    if (document.activeElement === document.body) refocus();
  };
  const dialog = h('dialog', {class: 'action', 'aria-label': title, onclose}, form);
  document.body.append(dialog);
  refresh();
  dialog.showModal();
  return {dialog, form, refresh};
}
