// Loads complete records, and passes data to the clipboard or a file.

import {h} from '../dom.js';
import {expectTopic, getWithinQuota, pause} from '../net.js';
import {t} from '../words.js';
import {bytesOf} from './content.js';

const DECODING_ATTEMPTS = 30;
const DECODING_PAUSE_MS = 200;

/**
 * Returns a loader for the record at {topic, topicId, partition, offset}. It fails if the topic has been created again.
 * `status` receives a text while the loader waits, and '' afterwards. Loading is abandoned once `wanted()` returns false.
 */
export function recordLoader({topicId, ...position}, status, wanted) {
  /** Fetches the record with one chunk of each field. `decoding` is set in the result if the schema registry is not responding. */
  async function piece(skip) {
    for (let attempt = 1; ; attempt++) {
      const record = await getWithinQuota(
        'record',
        {...position, ...expectTopic(position.topic, topicId), skip},
        n => status(n ? t('quotawait', {n}) : ''),
        wanted,
      );
      if (!record.decoding || attempt === DECODING_ATTEMPTS || !wanted()) {
        if (attempt > 1) status('');
        return record;
      }
      status(t('rec_decoding'));
      await pause(DECODING_PAUSE_MS);
    }
  }

  /** Returns all bytes of a field such as `value` or `valueDecoded`, given a record that contains its first chunk. */
  async function whole(record, field, progress = () => {}) {
    const all = new Uint8Array(record[field + 'Size']);
    let chunk = bytesOf(record[field]);
    let length = 0;
    for (;;) {
      all.set(chunk, length);
      length += chunk.length;
      if (length === all.length) return all;
      progress(length);
      chunk = bytesOf((await piece(length))[field] ?? '');
      if (chunk.length === 0) throw new Error(t('rec_registryslow'));
    }
  }

  return {piece, whole};
}

/** The Clipboard API is available only on localhost and over HTTPS. Elsewhere, this falls back to copying a selection. */
export async function copy(text, inside) {
  try {
    await navigator.clipboard.writeText(text);
    return;
  } catch {
    /* use the fallback below */
  }
  const area = h('textarea', {class: 'offscreen'});
  area.value = text;
  inside.append(area);
  area.select();
  const done = document.execCommand('copy');
  area.remove();
  if (!done) throw new Error(t('nocopying'));
}

export function download(parts, name) {
  const link = h('a', {href: URL.createObjectURL(new Blob(parts)), download: name});
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/** Returns the absolute URL of a route. */
export const linkTo = route => location.origin + location.pathname + route;
