// The texts of the record filters, the export, the writer and the record dialog.

import {addWords} from '../words.js';

addWords({
  en: {
    rec_key: 'Exact key', rec_header: 'Header', rec_field: 'JSON field', rec_until: 'Until', rec_headerhint: 'name=value', rec_fieldhint: 'customer.id=100', rec_zoned: '{label} ({zone})',
    rec_link: 'Copy link', rec_linkcopied: 'Link copied.',
    rec_beyond: 'There is no record at offset {offset} or later. Offsets range from {first} to {last}.',
    rec_notdecoded: 'Some values could not be decoded and were searched as stored, so matches may be missing: {why}',
    rec_schemaerror: 'Not decoded: {why}', rec_decoding: 'waiting for the schema registry …', rec_registryslow: 'The schema registry is not responding.',
    rec_export: 'Export', rec_exporttitle: 'Export records', rec_format: 'Format', rec_jsonl: 'JSON lines (exact; can be produced again)', rec_csv: 'CSV (for spreadsheets)',
    rec_exportcount_1: 'Exports the listed record, with its complete key, value and headers.', rec_exportcount: 'Exports the {n} listed records, with their complete keys, values and headers.',
    rec_exportmore: 'The list is not complete. To export all results, load the rest or use the command, which writes JSON lines.', rec_exported: '{n} of {all} …',
    rec_exportlarge: 'The export exceeds {size}. List fewer records, or use the command.', rec_headerlarge: 'The record at offset {offset} of partition {partition} has a header that is too large for the console. Use the command.',
    rec_addheader: 'Add header', rec_headername: 'Header name', rec_headervalue: 'Header value', rec_removeheader: 'Remove header', rec_tombstone: 'Tombstone (null value)',
    rec_resend: 'Send again', rec_target: 'Target topic', rec_resendhint: 'Writes a new record with the exact key, value and headers of {name}, offset {offset}. The new record has the current time.',
    rec_resent: 'Written to {topic}, partition {partition}, offset {offset}.',
  },
  ko: {
    rec_key: '정확한 키', rec_header: '헤더', rec_field: 'JSON 필드', rec_until: '종료 시각', rec_headerhint: '이름=값', rec_fieldhint: 'customer.id=100', rec_zoned: '{label} ({zone})',
    rec_link: '링크 복사', rec_linkcopied: '링크를 복사했습니다.',
    rec_beyond: '오프셋 {offset} 이후에는 레코드가 없습니다. 오프셋 범위는 {first}부터 {last}까지입니다.',
    rec_notdecoded: '일부 값은 디코딩하지 못해 저장된 바이트 그대로 검색했으므로 결과가 누락되었을 수 있습니다: {why}',
    rec_schemaerror: '디코딩 실패: {why}', rec_decoding: '스키마 레지스트리 응답을 기다리는 중 …', rec_registryslow: '스키마 레지스트리의 응답이 없습니다.',
    rec_export: '내보내기', rec_exporttitle: '레코드 내보내기', rec_format: '형식', rec_jsonl: 'JSON lines (원본 그대로, 다시 쓸 수 있음)', rec_csv: 'CSV (스프레드시트용)',
    rec_exportcount_1: '목록에 있는 레코드 1개의 키, 값, 헤더를 생략 없이 내보냅니다.', rec_exportcount: '목록에 있는 레코드 {n}개의 키, 값, 헤더를 생략 없이 내보냅니다.',
    rec_exportmore: '목록에 없는 결과가 더 있을 수 있습니다. 모두 내보내려면 나머지를 불러오거나 JSON lines를 출력하는 아래 명령을 사용하세요.', rec_exported: '{all}개 중 {n}개 …',
    rec_exportlarge: '내보낼 데이터가 {size}를 초과합니다. 레코드 수를 줄이거나 명령을 사용하세요.', rec_headerlarge: '파티션 {partition}, 오프셋 {offset}의 레코드는 헤더가 너무 커서 콘솔에서 내보낼 수 없습니다. 명령을 사용하세요.',
    rec_addheader: '헤더 추가', rec_headername: '헤더 이름', rec_headervalue: '헤더 값', rec_removeheader: '헤더 삭제', rec_tombstone: '툼스톤 (null 값)',
    rec_resend: '다시 보내기', rec_target: '대상 토픽', rec_resendhint: '{name}, 오프셋 {offset} 레코드와 키, 값, 헤더가 똑같은 새 레코드를 기록합니다. 새 레코드의 시각은 현재 시각입니다.',
    rec_resent: '{topic} 토픽의 파티션 {partition}, 오프셋 {offset}에 기록했습니다.',
  },
});
