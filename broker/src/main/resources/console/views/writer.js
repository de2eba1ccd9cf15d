// The form for producing one record to a topic, shown if that is permitted.

import {h, fill} from '../dom.js';
import {post} from '../net.js';
import {t} from '../words.js';

/** @param done called after a record has been written */
export function writer(topic, done) {
  const said = h('p', {role: 'status'});
  const into = h('select', {'aria-label': t('partition')});
  const form = h('form', {class: 'stack', onsubmit: async (event) => {
    event.preventDefault();
    const data = new FormData(form);
    const values = {topic, key: data.get('key'), value: data.get('value')};
    if (into.value) values.partition = into.value;
    try {
      const written = await post('messages', values);
      said.className = 'goodtext';
      said.textContent = t('written', written);
      done();
    } catch (failure) {
      said.className = 'badtext';
      said.textContent = failure.message;
    }
  }}, h('div', {class: 'row'}, h('label', {class: 'field'}, t('partition'), into), h('label', {class: 'field'}, t('key'), h('input', {name: 'key', autocomplete: 'off'}))),
    h('label', {class: 'field'}, t('value'), h('textarea', {name: 'value', rows: 3})), h('button', {class: 'main'}, t('write')), said);
  const element = h('details', {hidden: true}, h('summary', {}, t('writeone')), form);
  return {
    element,
    writable(may) { element.hidden = !may; },
    partitions(n) { fill(into, h('option', {value: ''}, t('anypartition')), Array.from({length: n}, (_, i) => h('option', {value: i}, String(i)))); },
  };
}
