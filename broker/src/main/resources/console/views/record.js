// The record dialog: the full key, value and headers, for viewing, copying and downloading.

import {h, fill, count, bytes, moment} from '../dom.js';
import {getWithinQuota} from '../net.js';
import {t} from '../words.js';
import {binary, brief, bytesOf, contentOf, hex, hexLines, mark, marked, pretty, schemaTag} from './content.js';

/** Content beyond this size is shown only on request. */
const SHOWN_BYTES = 64 << 10;

/** @param beside returns a function that opens the previous (-1) or next (1) record in the list, if that record exists */
export function recordDialog({topic, partition, offset, find, beside, closed}) {
  const name = `${topic}-${partition}`;
  const said = h('span', {class: 'goodtext', role: 'status'});
  const body = h('div', {class: 'stack'}, t('loading'));
  const step = (words, sign, way) => h('button', {class: 'plain', 'aria-label': words, title: words, onclick: () => beside(way)?.()}, sign);
  const steps = [step(t('above'), '←', -1), step(t('below'), '→', 1)];
  const dialog = h('dialog', {class: 'record', 'aria-label': t('record', {name, offset}), onclose: () => { dialog.remove(); closed(); },
    onpointerdown: (event) => { if (event.target === dialog) dialog.close(); },
    onkeydown: ({key}) => { if (key === 'ArrowLeft' || key === 'ArrowRight') beside(key === 'ArrowLeft' ? -1 : 1)?.(); }},
    h('div', {class: 'head'}, h('h2', {}, t('record', {name, offset: count(Number(offset))})), said, h('span', {class: 'grow'}),
      steps,
      h('button', {class: 'plain', autofocus: true, 'aria-label': t('close'), title: t('close'), onclick: () => dialog.close()}, '✕')), body);

  const piece = (skip) => getWithinQuota('record', {topic, partition, offset, skip},
    (seconds) => { said.textContent = seconds ? t('quotawait', {n: count(seconds)}) : ''; }, () => dialog.open);

  function show(record) {
    steps.forEach((button, i) => { button.disabled = !beside(i ? 1 : -1); });
    fill(body,
      h('div', {class: 'row facts'}, fact(t('time'), record.time < 0 ? '–' : moment(record.time)), fact(t('partition'), record.partition), fact(t('offset'), record.offset),
        fact(t('keysize'), record.keySize < 0 ? '–' : bytes(record.keySize)), fact(t('valuesize'), record.valueSize < 0 ? '–' : bytes(record.valueSize)), mark(record)),
      record.readCommitted === 'yes' ? null : h('p', {class: 'soft'}, t(record.readCommitted + 'hint')),
      part('key', record, t('nokey')), part('value', record, t('tombstone')),
      record.headers.length ? h('section', {}, h('h3', {}, t('headers')), h('table', {}, h('tbody', {}, record.headers.map((header) =>
        h('tr', {}, h('th', {scope: 'row'}, marked(header.key, find)), h('td', {class: 'value'}, header.valueSize < 0 ? '–' : brief(bytesOf(header.value), header.valueSize, 0, find))))))) : null);
  }

  /** Renders the key or the value with its actions. */
  function part(what, record, absent) {
    const size = record[what + 'Size'];
    const title = h('h3', {}, t(what));
    if (size < 0) return h('section', {}, h('div', {class: 'row'}, title, h('span', {class: 'soft'}, absent)));
    let raw = bytesOf(record[what]);
    let how = '';
    const text = h('pre', {class: 'value'});
    const tags = h('span', {});

    /** Fetches the full content in chunks. */
    async function whole() {
      while (raw.length < size) {
        said.textContent = t('fetched', {n: bytes(raw.length), all: bytes(size)});
        const next = bytesOf((await piece(raw.length))[what]);
        if (next.length === 0) throw new Error(t('unknown'));
        const longer = new Uint8Array(raw.length + next.length);
        longer.set(raw);
        longer.set(next, raw.length);
        raw = longer;
      }
      said.textContent = '';
      return raw;
    }

    const does = (act) => async () => {
      said.className = 'goodtext';
      try { said.textContent = await act(await whole()) ?? ''; } catch (failure) { said.className = 'badtext'; said.textContent = failure.message; }
    };

    function draw(most = SHOWN_BYTES) {
      const some = raw.subarray(0, most);
      const content = contentOf(some, some.length < size);
      const json = content.text === undefined || some.length < size ? null : pretty(content.text);
      const as = how || (json ? 'json' : content.text === undefined ? 'hex' : 'text');
      fill(ways, [['json', json], ['text', content.text], ['hex', true]].filter(([, there]) => there).map(([way]) =>
        h('button', {class: 'way', 'aria-pressed': String(way === as), onclick: () => { how = way; draw(most); }}, t('as_' + way))));
      fill(tags, content.text === undefined ? binary() : null, content.schema === undefined ? null : schemaTag(content.schema),
        content.number === undefined ? null : h('span', {class: 'soft'}, t('asnumber', {number: content.number})));
      fill(text, as === 'hex' ? hexLines(some) : marked(as === 'json' ? json : content.text, find));
      rest.hidden = some.length === size;
    }

    const ways = h('span', {class: 'ways'});
    const rest = h('button', {hidden: true, onclick: does(() => { draw(Infinity); })}, t('showall', {size: bytes(size)}));
    draw();
    return h('section', {}, h('div', {class: 'row'}, title, tags, h('span', {class: 'grow'}), size > 0 ? ways : null,
      h('button', {onclick: does(async (all) => { await copy(contentOf(all).text ?? hex(all), dialog); return t('copied'); })}, t('copy')),
      h('button', {onclick: does((all) => save(all, `${name}-${offset}` + (what === 'key' ? '-key' : '')))}, t('download'))),
      size === 0 ? h('p', {class: 'soft'}, t('emptytext')) : text, rest);
  }

  document.body.append(dialog);
  dialog.showModal();
  piece(0).then(show, (failure) => fill(body, h('p', {class: 'badtext'}, failure.status === 404 ? t('norecord', {name, offset}) : t('failed', {why: failure.message}))));
  return dialog;
}

const fact = (words, value) => h('div', {class: 'field'}, h('div', {class: 'soft'}, words), h('b', {}, String(value)));

/** The Clipboard API is available only on localhost and over HTTPS. Elsewhere, this falls back to copying a selection. */
async function copy(text, inside) {
  try {
    await navigator.clipboard.writeText(text);
    return;
  } catch { /* use the fallback below */ }
  const area = h('textarea', {class: 'offscreen'});
  area.value = text;
  inside.append(area);
  area.select();
  const done = document.execCommand('copy');
  area.remove();
  if (!done) throw new Error(t('nocopying'));
}

/** Downloads the bytes as stored. */
function save(raw, name) {
  const {text} = contentOf(raw);
  const kind = text === undefined ? 'bin' : pretty(text) ? 'json' : 'txt';
  const link = h('a', {href: URL.createObjectURL(new Blob([raw])), download: `${name}.${kind}`});
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
