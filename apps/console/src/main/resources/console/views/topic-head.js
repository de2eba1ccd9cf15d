// The head of a topic's page: its name, a summary, and the actions that the user may perform.

import {h} from '../dom.js';
import {bytes} from '../figures.js';
import {get} from '../net.js';
import {t, tn} from '../words.js';
import {age} from './lag.js';
import {reloading} from './listing.js';
import {addPartitions, deleteRecords, deleteTopic} from './topic-actions.js';
import {display} from './topic-settings.js';
import {writer} from './writer.js';

const SUMMARY_EVERY_MS = 5000;

/**
 * @param done called with a message after an action
 * @param written called after a record has been written
 */
export function topicHead(topic, done, written) {
  let may = {};
  const summary = h('span', {class: 'soft topic-summary'});
  const totals = reloading(summary, SUMMARY_EVERY_MS, () => get('topic/summary', {topic}).catch(() => null), facts);
  const form = writer(topic, () => {
    written();
    totals.load();
  });
  const write = h('button', {class: 'main', hidden: true, onclick: openWriter}, t('writeone'));
  const action = (words, kind, open) => h('button', {class: kind, onclick: () => closeMenu(open)}, t(words));
  const grow = action('ta_grow', null, () => addPartitions(topic, may.partitions, done));
  const truncate = action('ta_truncate', 'danger', () => deleteRecords(topic, may.partitions, done));
  const erase = action('remove', 'danger', () => deleteTopic(topic));
  const opener = h('summary', {}, t('rec_actions'));
  const menu = h(
    'details',
    {class: 'menu', hidden: true, onkeydown: ({key}) => key === 'Escape' && closeMenu()},
    opener,
    h('div', {class: 'card'}, grow, truncate, erase),
  );
  const leave = ({target}) => {
    menu.open &&= menu.contains(target);
  };
  for (const kind of ['pointerdown', 'keyup']) document.addEventListener(kind, leave);

  /** The focus moves first, so that it returns to the menu after a dialog. */
  function closeMenu(then) {
    menu.open = false;
    opener.focus();
    then?.();
  }

  function openWriter() {
    form.element.open = true;
    form.element.querySelector('textarea').focus();
  }

  form.element.classList.add('card', 'writer');
  form.element.addEventListener('toggle', () => form.element.open || write.focus());
  return {
    element: [
      h(
        'div',
        {class: 'head topic-head'},
        h(
          'div',
          {},
          h('a', {href: '#/topics'}, t('topics')),
          h('span', {class: 'soft'}, '/'),
          h('h1', {}, topic),
          summary,
        ),
        h('div', {class: 'row'}, write, menu),
      ),
      form.element,
    ],
    permit(rights) {
      if (rights.partitions !== may.partitions) form.partitions(rights.partitions);
      may = rights;
      form.writable(may.write);
      write.hidden = !may.write;
      grow.hidden = !may.alter;
      truncate.hidden = erase.hidden = !may.delete;
      menu.hidden = !may.alter && !may.delete;
    },
    beat: totals.beat,
    close() {
      for (const kind of ['pointerdown', 'keyup']) document.removeEventListener(kind, leave);
    },
  };
}

/** Omits what is unknown, or hidden from the user. The tab below reports a failure. */
function facts(topic) {
  if (!topic) return null;
  const policy = topic['cleanup.policy'] ?? '';
  const limits = ['retention.ms', 'retention.bytes'].map(name => display(name, topic[name] ?? ''));
  const retention = limits.filter(limit => limit !== t('ts_nolimit')).join(', ') || t('ts_nolimit');
  return [
    topic.records !== undefined && tn('rec_records', topic.records),
    topic.remoteBytes === undefined
      ? topic.bytes !== undefined && bytes(topic.bytes)
      : t('rec_tiers', {local: bytes(topic.localBytes), remote: bytes(topic.remoteBytes)}),
    topic.uploadLagMs === 0 && t('rec_uploaded'),
    topic.uploadLagMs > 0 && t('rec_uploadlag', {age: age(topic.uploadLagMs / 1000)}),
    tn('rec_partitions', topic.partitions),
    policy.includes('compact') && t('rec_compacted'),
    policy.includes('delete') && t('rec_retention', {retention}),
    topic.description,
  ]
    .filter(Boolean)
    .join(' · ');
}
