// The form fields that select a position in a partition: its start, its end, an offset or a time.

import {h, moment} from '../dom.js';
import {t} from '../words.js';

/** Creates the fields. `choices` are [kind, text], where the kind is earliest, latest, offset or time. */
export function positionFields(label, choices) {
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const inputs = {
    offset: h(
      'label',
      {class: 'field'},
      t('offset'),
      h('input', {
        name: 'offset',
        inputmode: 'numeric',
        pattern: '\\d{1,18}|\\d{1,3}(,\\d{3}){1,5}',
        required: true,
        autocomplete: 'off',
      }),
    ),
    time: h(
      'label',
      {class: 'field'},
      `${t('time')} (${zone})`,
      h('input', {
        name: 'time',
        type: 'datetime-local',
        step: 1,
        required: true,
        value: moment(Date.now() - 3_600_000)
          .slice(0, 19)
          .replace(' ', 'T'),
      }),
    ),
  };
  const kind = h(
    'select',
    {name: 'kind', oninput: reveal},
    choices.map(([value, text]) => h('option', {value}, text)),
  );

  function reveal() {
    for (const [name, field] of Object.entries(inputs)) field.hidden = field.lastChild.disabled = kind.value !== name;
  }

  reveal();
  return [h('label', {class: 'field'}, label, kind), inputs.offset, inputs.time];
}

export function partitionField(total) {
  return h(
    'label',
    {class: 'field'},
    t('partition'),
    h('input', {name: 'partition', type: 'number', min: 0, max: total && total - 1, placeholder: t('all')}),
  );
}

/** Returns the position in a form, as the API (`to`) and the command line (`word`) write it, or null if it is incomplete. */
export function positionOf(data) {
  const kind = data.get('kind');
  const offset = data.get('offset')?.replaceAll(',', '');
  if (kind === 'offset') return offset ? {to: 'offset:' + offset, word: offset} : null;
  if (kind !== 'time') return {to: kind, word: kind};
  const time = new Date(data.get('time'));
  return time.getTime() >= 0 ? {to: 'time:' + time.getTime(), word: time.toISOString().replace('.000', '')} : null;
}
