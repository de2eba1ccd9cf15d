// The record dialog: the full key, value and headers, for viewing, copying and downloading.

import {h, fill, moment} from '../dom.js';
import {bytes, count} from '../figures.js';
import {t} from '../words.js';
import {binary, bytesOf, contentOf, errorOf, headerOf, hex, hexLines, mark, marked, schemaTag} from './content.js';
import {hasMembers, jsonOf} from './json.js';
import {jsonTree} from './json-tree.js';
import {copy, download, linkTo, recordLoader} from './record-io.js';
import {hasColumn, recordRoute, routeOf, typesOf, withColumn, withValue, zoned} from './record-query.js';
import {noticesOf} from './record-placement.js';
import {resendDialog} from './record-resend.js';

/** Text and hex beyond this size are shown only on request. */
const SHOWN_BYTES = 64 << 10;

/**
 * Opens the dialog. Returns {close, update}; `update(mayWrite)` offers the buttons that apply.
 * @param current returns the query of the list
 * @param beside returns a function that opens the previous (-1) or next (1) record in the list, if that record exists
 * @param resent called with the topic to which a copy was written
 */
export function recordDialog({topic, topicId, partition, offset, current, beside, resent, closed}) {
  const {find} = current();
  const name = `${topic}-${partition}`;
  const said = h('span', {class: 'goodtext', role: 'status'});
  const body = h('div', {class: 'stack'}, t('loading'));
  const step = (words, sign, way) =>
    h('button', {class: 'plain', 'aria-label': words, title: words, onclick: () => beside(way)?.()}, sign);
  const steps = [step(t('above'), '←', -1), step(t('below'), '→', 1)];
  const dialog = h(
    'dialog',
    {
      class: 'record',
      'aria-label': t('record', {name, offset}),
      onclose: () => {
        dialog.remove();
        closed();
      },
      onpointerdown: event => {
        if (event.target === dialog) dialog.close();
      },
      onkeydown: ({key}) => {
        if (key === 'ArrowLeft' || key === 'ArrowRight') beside(key === 'ArrowLeft' ? -1 : 1)?.();
      },
    },
    h(
      'div',
      {class: 'head'},
      h('h2', {}, t('record', {name, offset: count(Number(offset))})),
      said,
      h('span', {class: 'grow'}),
      steps,
      h(
        'button',
        {class: 'plain', autofocus: true, 'aria-label': t('close'), title: t('close'), onclick: () => dialog.close()},
        '✕',
      ),
    ),
    body,
  );

  const loader = recordLoader(
    {topic, topicId, partition, offset, ...typesOf(current())},
    text => {
      said.textContent = text;
    },
    () => dialog.open,
  );
  const resend = h(
    'button',
    {
      hidden: true,
      onclick: () =>
        resendDialog({topic, topicId, partition, offset}, written => {
          said.className = 'goodtext';
          fill(
            said,
            h('a', {href: recordRoute(written.topic, written.partition, written.offset)}, t('rec_resent', written)),
            noticesOf(written),
          );
          resent(written.topic);
        }),
    },
    t('rec_resend'),
  );

  /** Returns a click handler that runs an action and shows its result or its error. */
  const does = act => async () => {
    said.className = 'goodtext';
    try {
      said.textContent = (await act()) ?? '';
    } catch (failure) {
      said.className = 'badtext';
      said.textContent = failure.message;
    }
  };
  const link = h(
    'button',
    {
      onclick: does(async () => {
        await copy(linkTo(recordRoute(topic, partition, offset, typesOf(current()))), dialog);
        return t('rec_linkcopied');
      }),
    },
    t('rec_link'),
  );

  function show(record) {
    fill(
      body,
      h(
        'div',
        {class: 'row facts'},
        fact(zoned(t('time')), record.time < 0 ? '–' : moment(record.time)),
        fact(t('keysize'), record.keySize < 0 ? '–' : bytes(record.keySize)),
        fact(t('valuesize'), record.valueSize < 0 ? '–' : bytes(record.valueSize)),
        mark(record),
        h('span', {class: 'grow'}),
        h('div', {class: 'row record-actions'}, link, resend),
      ),
      record.decoding ? h('p', {class: 'warntext'}, t('rec_registryslow')) : null,
      record.readCommitted === 'yes' ? null : h('p', {class: 'soft'}, t(record.readCommitted + 'hint')),
      part('key', record, t('nokey')),
      part('value', record, t('tombstone')),
      record.headers.length
        ? h(
            'section',
            {},
            h('h3', {}, t('headers')),
            h(
              'table',
              {},
              h(
                'tbody',
                {},
                record.headers.map(header =>
                  h(
                    'tr',
                    {},
                    h('th', {scope: 'row'}, marked(header.key, find)),
                    h('td', {class: 'value'}, headerOf(header, find)),
                  ),
                ),
              ),
            ),
          )
        : null,
    );
  }

  /** Returns the buttons of a line in the tree of the key or the value. */
  function lineActions(searchable, path, json) {
    const copier = does(async () => {
      await copy(json[0] === '"' ? JSON.parse(json) : json, dialog);
      return t('copied');
    });
    const filter = () => location.assign(routeOf(topic, withValue(current(), path, json)));
    const toggle = ({target}) => {
      target.setAttribute('aria-pressed', !hasColumn(current(), path));
      location.replace(routeOf(topic, withColumn(current(), path)));
    };
    return [
      searchable && [
        !/^[{[]/.test(json) && h('button', {onclick: filter}, t('rec_filterby')),
        h('button', {'aria-pressed': String(hasColumn(current(), path)), onclick: toggle}, t('rec_column')),
      ],
      h('button', {onclick: copier}, t('copy')),
    ];
  }

  /** Renders the key or the value with its actions. */
  function part(what, record, absent) {
    const size = record[what + 'Size'];
    const title = h('h3', {}, t(what));
    if (size < 0) return h('section', {}, h('div', {class: 'row'}, title, h('span', {class: 'soft'}, absent)));
    const decoded = record[what + 'Decoded'] === undefined ? null : what + 'Decoded';
    const error = errorOf(record, what);
    const payload = record[what + 'Payload'];
    /** The bytes that have been loaded, by field. */
    const loaded = Object.fromEntries([what, decoded].filter(Boolean).map(field => [field, bytesOf(record[field])]));
    let how = '';
    /** Returns the field that is shown. Hex always shows the stored bytes. */
    const shown = () => (how === 'hex' ? what : (decoded ?? what));
    const text = h('div', {class: 'content'});
    const hint = h('p', {class: 'soft hint'}, t('rec_treehint'));
    const tags = h('span', {});

    async function whole(field) {
      const all = record[field + 'Size'];
      if (loaded[field].length < all)
        loaded[field] = await loader.whole(record, field, n => {
          said.textContent = t('fetched', {n: bytes(n), all: bytes(all)});
        });
      return loaded[field];
    }

    function draw(most = SHOWN_BYTES) {
      const readable = loaded[decoded ?? what];
      const cut = readable.length < record[(decoded ?? what) + 'Size'];
      const content = contentOf(readable, cut);
      const json = !cut && hasMembers(content.text?.trim() ?? '') && jsonOf(content.text);
      const as = how || (payload ? 'payload' : json ? 'json' : content.text === undefined ? 'hex' : 'text');
      const schema = record[what + 'Schema'] ?? content.schema;
      const some = loaded[shown()].subarray(0, most);
      fill(
        ways,
        [
          ['payload', payload],
          ['json', json],
          ['text', content.text],
          ['hex', true],
        ]
          .filter(([, there]) => there)
          .map(([way]) =>
            h(
              'button',
              {
                class: 'way',
                'aria-pressed': String(way === as),
                onclick: () => {
                  how = way;
                  draw(most);
                },
              },
              t('as_' + way),
            ),
          ),
      );
      fill(
        tags,
        content.text === undefined ? binary() : null,
        schema === undefined ? null : schemaTag(schema),
        decoded ? h('span', {class: 'tag quiet'}, record[what + 'Format']) : null,
        content.number === undefined ? null : h('span', {class: 'soft'}, t('asnumber', {number: content.number})),
      );
      const tree = as === 'payload' ? hasMembers(payload) && jsonOf(payload) : as === 'json' && json;
      // Filters and columns refer to the payload of an envelope.
      const searchable = what === 'value' && as === (payload ? 'payload' : 'json');
      const plain = () =>
        as === 'hex' ? hexLines(some) : marked(as === 'payload' ? payload : (contentOf(some, true).text ?? ''), find);
      const actions = (path, member) => lineActions(searchable, path, member);
      fill(text, tree ? jsonTree(tree, t(what), find, actions) : h('pre', {class: 'value'}, plain()));
      hint.hidden = !tree || !searchable;
      rest.hidden = as === 'json' || as === 'payload' || some.length === record[shown() + 'Size'];
      rest.textContent = t('showall', {size: bytes(record[shown() + 'Size'])});
    }

    const ways = h('span', {class: 'ways'});
    const rest = h('button', {
      hidden: true,
      onclick: does(async () => {
        await whole(shown());
        draw(Infinity);
      }),
    });
    draw();
    return h(
      'section',
      {},
      h(
        'div',
        {class: 'row'},
        title,
        tags,
        h('span', {class: 'grow'}),
        size > 0 ? ways : null,
        h(
          'button',
          {
            onclick: does(async () => {
              const all = await whole(shown());
              const isPayload = payload && ['', 'payload'].includes(how);
              await copy(isPayload ? payload : (contentOf(all).text ?? hex(all)), dialog);
              return t('copied');
            }),
          },
          t('copy'),
        ),
        h(
          'button',
          {onclick: does(async () => save(await whole(what), `${name}-${offset}` + (what === 'key' ? '-key' : '')))},
          t('download'),
        ),
      ),
      error ? h('p', {class: 'warntext schema-error'}, error) : null,
      size === 0 ? h('p', {class: 'soft'}, t('emptytext')) : text,
      hint,
      rest,
    );
  }

  document.body.append(dialog);
  dialog.showModal();
  loader
    .piece(0)
    .then(show, failure =>
      fill(
        body,
        h(
          'p',
          {class: 'badtext'},
          failure.status === 404 ? t('norecord', {name, offset}) : t('failed', {why: failure.message}),
        ),
      ),
    );
  return {
    close: () => dialog.close(),
    update(mayWrite) {
      steps.forEach((button, i) => (button.disabled = !beside(i ? 1 : -1)));
      resend.hidden = !mayWrite;
    },
  };
}

const fact = (words, value) => h('div', {class: 'field'}, h('div', {class: 'soft'}, words), h('b', {}, String(value)));

/** Downloads the bytes as stored. */
function save(raw, name) {
  const {text} = contentOf(raw);
  const kind = text === undefined ? 'bin' : jsonOf(text) ? 'json' : 'txt';
  download([raw], `${name}.${kind}`);
}
