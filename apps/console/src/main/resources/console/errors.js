// The text of a rejected request. The broker writes in English, so in Korean its text follows a sentence for the error.

import {currentLanguage} from './words.js';

const RETRY = '클러스터가 지금은 요청을 처리할 수 없습니다. 잠시 후 다시 시도하세요.';
const UNCERTAIN = '요청이 적용되었는지 알 수 없습니다. 다시 시도하기 전에 결과를 확인하세요.';
const TOO_LARGE = '레코드가 너무 큽니다.';
const NO_TOPIC = '토픽 또는 파티션이 없습니다.';
const HAS_MEMBERS = '그룹에 활성 멤버가 있습니다.';

/** The errors after which a change may have taken effect. */
export const UNCERTAIN_CODES = ['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'NETWORK_EXCEPTION'];

/** By the `code` of a response, or else by its status. */
const KOREAN = {
  400: '입력한 값이 올바르지 않습니다.',
  401: '로그인이 필요합니다.',
  403: '이 작업은 허용되지 않습니다.',
  404: '대상을 찾을 수 없습니다.',
  413: '요청이 너무 큽니다.',
  429: '요청 한도를 초과했습니다. 잠시 후 다시 시도하세요.',
  500: '브로커에서 오류가 발생했습니다.',
  503: RETRY,
  STALE: '이 페이지의 토픽이 삭제되었거나 다시 생성되어 요청을 실행하지 않았습니다.',
  TOPIC_ALREADY_EXISTS: '같은 이름의 토픽이 이미 있습니다.',
  UNKNOWN_TOPIC_OR_PARTITION: NO_TOPIC,
  UNKNOWN_TOPIC_ID: NO_TOPIC,
  INVALID_TOPIC_EXCEPTION: '사용할 수 없는 토픽입니다.',
  INVALID_PARTITIONS: '파티션 수가 올바르지 않습니다.',
  INVALID_REPLICATION_FACTOR: '복제본 수가 올바르지 않습니다.',
  INVALID_REPLICA_ASSIGNMENT: '복제본을 지정한 브로커에 배치할 수 없습니다.',
  INVALID_CONFIG: '설정 값이 올바르지 않습니다.',
  INVALID_REQUEST: '요청이 올바르지 않습니다.',
  INVALID_RECORD: '토픽이 이 레코드를 받을 수 없습니다.',
  POLICY_VIOLATION: '클러스터의 규칙이나 한도에 어긋나는 요청입니다.',
  MESSAGE_TOO_LARGE: TOO_LARGE,
  RECORD_LIST_TOO_LARGE: TOO_LARGE,
  OFFSET_OUT_OF_RANGE: '오프셋이 범위를 벗어났습니다.',
  GROUP_ID_NOT_FOUND: '그룹이 없습니다.',
  NON_EMPTY_GROUP: HAS_MEMBERS,
  GROUP_SUBSCRIBED_TO_TOPIC: HAS_MEMBERS,
  REASSIGNMENT_IN_PROGRESS: '재할당이 진행 중입니다.',
  NOT_ENOUGH_REPLICAS: '사용할 수 있는 복제본이 부족합니다.',
  TOPIC_DELETION_DISABLED: '토픽 삭제가 비활성화되어 있습니다.',
  THROTTLING_QUOTA_EXCEEDED: '쿼터를 초과했습니다. 잠시 후 다시 시도하세요.',
  LEADER_NOT_AVAILABLE: RETRY,
  NOT_LEADER_OR_FOLLOWER: RETRY,
  NOT_CONTROLLER: RETRY,
  NOT_COORDINATOR: RETRY,
  COORDINATOR_NOT_AVAILABLE: RETRY,
  COORDINATOR_LOAD_IN_PROGRESS: RETRY,
  ...Object.fromEntries(UNCERTAIN_CODES.map(code => [code, UNCERTAIN])),
};

/** Returns the message for the broker's `text`, in the user's language. */
export function explain(text, status, code) {
  if (currentLanguage() !== 'ko') return text;
  return `${KOREAN[code] ?? KOREAN[status] ?? '요청을 처리하지 못했습니다.'} (${text})`;
}
