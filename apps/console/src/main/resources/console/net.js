// The HTTP client for this broker. A rejected request throws an Error with a message, `status` and perhaps `code`.
// URLs are relative, because a proxy may serve the console below a path prefix.

import {explain, UNCERTAIN_CODES} from './errors.js';
import {parse} from './figures.js';
import {once} from './once.js';
import {t} from './words.js';

/** A session expires without user activity, so automatic requests are marked as idle. */
const USE_MS = 60_000;
/** A quota may be raised during a long wait. */
const QUOTA_RETRY_S = 5;
let used = Date.now();
for (const kind of ['pointerdown', 'pointermove', 'wheel', 'keydown'])
  addEventListener(
    kind,
    () => {
      used = Date.now();
    },
    {passive: true, capture: true},
  );
const mark = () => ({'X-Dure-Console': Date.now() - used < USE_MS ? '1' : 'idle'});

export async function get(path, values = {}) {
  const query = new URLSearchParams(
    Object.entries(values).filter(([, v]) => v !== '' && v !== undefined && v !== null && v !== false),
  );
  return answer(
    fetch('api/' + path + (query.size ? '?' + query : ''), {
      cache: 'no-store',
      headers: mark(),
      signal: AbortSignal.timeout(8000),
    }),
  );
}

/** Returns the parameters with which the broker rejects a request unless the topic of this name still has this ID. */
export const expectTopic = (name, id) => (id ? {['expect.topic.' + name]: id} : {});

let expected = {};

/** Sets the expectations that accompany every change, until another page is shown. */
export function expectOnPage(values) {
  expected = values;
}

/** Sends a change; see once.js. If it fails but may have taken effect, the error has `isUncertain`. */
export function post(path, values) {
  const body = new URLSearchParams({...expected, ...values});
  return once(path + '?' + body, () =>
    answer(
      fetch('api/' + path, {
        method: 'POST',
        headers: {...mark(), 'Content-Type': 'application/x-www-form-urlencoded'},
        body,
        signal: AbortSignal.timeout(15000),
      }),
      true,
    ),
  );
}

/**
 * Like get, for records. While the user's quota is exceeded, it waits and retries for as long as `wanted()` returns true.
 * `waiting` is called with the duration of each wait in seconds, and with 0 afterwards.
 */
export async function getWithinQuota(path, values, waiting, wanted) {
  for (;;) {
    try {
      return await get(path, values);
    } catch (failure) {
      if (failure.status !== 429) throw failure;
      waiting(failure.retryAfter);
      await pause(1000 * Math.min(failure.retryAfter, QUOTA_RETRY_S));
      waiting(0);
      if (!wanted()) throw failure;
    }
  }
}

export const pause = ms => new Promise(over => setTimeout(over, ms));

/**
 * Wraps `load` so that it can be called at any time. Only one call runs at a time, so a stale response cannot arrive last.
 * Calls made while it is running, for example during typing, cause one more run.
 */
export function inTurn(load) {
  let wanted = false;
  let running = null;
  async function run() {
    try {
      while (wanted) {
        wanted = false;
        await load();
      }
    } finally {
      running = null;
    }
  }
  return () => {
    wanted = true;
    return (running ??= run());
  };
}

/** An error without a status means that the broker did not respond. A proxy's error page is treated the same way. */
async function answer(request, isChange = false) {
  let response;
  let body;
  try {
    response = await request;
    body = parse(await response.text());
  } catch (cause) {
    if (response?.status >= 400 && response.status < 500)
      throw new Error(t('proxyrejected', {status: response.status}), {cause});
    throw Object.assign(new Error(t(isChange ? 'noresult' : 'noresponse'), {cause}), {isUncertain: isChange});
  }
  if (!response.ok)
    throw Object.assign(new Error(explain(body.error ?? response.statusText, response.status, body.code)), {
      status: response.status,
      code: body.code,
      isUncertain: isChange && (response.status === 500 || UNCERTAIN_CODES.includes(body.code)),
      retryAfter: Number(response.headers.get('Retry-After')) || 1,
    });
  return body;
}
