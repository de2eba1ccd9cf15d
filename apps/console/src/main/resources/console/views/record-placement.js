// Explains why a written record may not replace or delete the earlier records of its key.

import {h} from '../dom.js';
import {t, tn, addWords} from '../words.js';

addWords({
  en: {
    place_all: 'all (tombstone only)',
    place_several_partitions: 'The key had values in partitions {partitions}, so the tombstone was written to each.',
    place_value_remains_1:
      'The key keeps an earlier value in partition {partitions}. To delete it, write a tombstone to that partition.',
    place_value_remains:
      'The key keeps earlier values in partitions {partitions}. To delete them, write a tombstone to each.',
    place_no_value: 'The topic had no value for the key, so the tombstone deletes nothing. Check the key.',
    place_not_compacted: 'The topic is not compacted, so a tombstone does not remove earlier records.',
    place_search_denied:
      'Searching for the key requires the READ permission, so it may keep a value in another partition. A tombstone for all partitions deletes it everywhere.',
    place_search_incomplete:
      'The search for the key is incomplete, so it may keep a value in another partition. A tombstone for all partitions deletes it everywhere.',
    place_search_skipped: 'The key was not searched for, so it may keep a value in another partition.',
    place_written: 'Written to {n} partitions.',
    place_noticed: 'Records with a warning: {n}. The first: {notice}',
  },
  ko: {
    place_all: '모두 (툼스톤만)',
    place_several_partitions: '이 키의 값이 파티션 {partitions}에 있어서 각 파티션에 툼스톤을 기록했습니다.',
    place_value_remains:
      '파티션 {partitions}에 이 키의 이전 값이 남아 있습니다. 삭제하려면 해당 파티션에 툼스톤을 기록하세요.',
    place_no_value: '토픽에 이 키의 값이 없어서 툼스톤이 아무것도 삭제하지 않습니다. 키를 확인하세요.',
    place_not_compacted: '컴팩션을 사용하지 않는 토픽이므로 툼스톤이 이전 레코드를 삭제하지 않습니다.',
    place_search_denied:
      '키를 검색하려면 READ 권한이 필요하므로 다른 파티션에 값이 남아 있을 수 있습니다. 모든 파티션에 툼스톤을 기록하면 확실히 삭제됩니다.',
    place_search_incomplete:
      '키 검색을 끝내지 못해 다른 파티션에 값이 남아 있을 수 있습니다. 모든 파티션에 툼스톤을 기록하면 확실히 삭제됩니다.',
    place_search_skipped: '키를 검색하지 않았으므로 다른 파티션에 값이 남아 있을 수 있습니다.',
    place_written: '파티션 {n}개에 기록했습니다.',
    place_noticed: '경고가 있는 레코드는 {n}개입니다. 첫 번째 경고: {notice}',
  },
});

/** Returns the texts of the notices in the response to a write. */
export const noticeTexts = ({notices = []}) =>
  notices.map(({code, partitions}) => tn('place_' + code, partitions.length, {partitions: partitions.join(', ')}));

/** Returns the notices as elements that follow the result of a write. */
export const noticesOf = response => noticeTexts(response).map(text => h('span', {class: 'warntext'}, ' ' + text));

/** Returns where a record was written. */
export const writtenText = response =>
  response.written ? tn('place_written', response.written.length) : t('written', response);
