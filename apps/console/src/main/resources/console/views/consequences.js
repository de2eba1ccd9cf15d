// The consequences of an action, as the broker previews them for the commands and for dure apply too.

import {h} from '../dom.js';
import {get} from '../net.js';
import {tn, addWords, currentLanguage} from '../words.js';

addWords({en: {co_more: 'And {n} more.'}, ko: {co_more: '그 밖에 {n}개가 더 있습니다.'}});

const STYLES = {OBSTACLE: 'badtext', LOSS: 'warntext', WARNING: 'warntext', NOTE: 'soft'};

/**
 * Resolves to the elements that list the consequences, and to whether one of them is a loss.
 *
 * @param {string} action the path of the action's POST request
 * @param {object} values its parameters
 * @returns {Promise<{elements: Element[], isLoss: boolean}>}
 */
export async function previewOf(action, values) {
  const {total, consequences} = await get('preview', {action, ...values});
  const elements = consequences.map(each =>
    h('p', {class: 'consequence ' + STYLES[each.kind]}, each[currentLanguage()]),
  );
  if (total > elements.length) elements.push(h('p', {class: 'soft'}, tn('co_more', total - elements.length)));
  return {elements, isLoss: consequences.some(each => each.kind === 'LOSS')};
}

/**
 * Returns the `preview` of a dialog that only lists the consequences.
 *
 * @param {string} action
 * @param {(data: FormData) => object | null} values
 */
export const consequences = (action, values) => ({
  values,
  load: async asked => (await previewOf(action, asked)).elements,
});
