package io.dure.text;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The messages for the balancer's reason codes, used by the command line and the console. */
public enum MoveTexts {
  ENGLISH,
  KOREAN;

  /** The format strings for each code, one per language. */
  private static final Map<String, List<String>> FORMATS = new HashMap<>();

  static {
    add("MANUAL", "manual reassignment", "수동 재할당");
    add(
        "LOST",
        "broker %s is offline: its replicas are being recreated on other brokers",
        "브로커 %s 오프라인: 복제본을 다른 브로커에 다시 만듭니다");
    add(
        "DECOMMISSIONED",
        "broker %s is being decommissioned: its replicas are moving to other brokers",
        "브로커 %s 제거 중: 복제본을 다른 브로커로 옮깁니다");
    add(
        "DECOMMISSIONED_WITHOUT_TARGET",
        "broker %s is being decommissioned: no other broker is available for this replica",
        "브로커 %s 제거 중: 이 복제본을 맡을 다른 브로커가 없습니다");
    add(
        "COPIES_MISSING",
        "the replica count is %s, but the replication factor is %s",
        "복제본이 %s개이지만 복제 팩터는 %s입니다");
    add(
        "RACK",
        "rack %s has two replicas while another rack has none",
        "랙 %s에 복제본이 둘인데 하나도 없는 랙이 있습니다");
    add(
        "LEADER_RACK",
        "leader.racks prefers a leader in rack %s",
        "leader.racks 설정이 랙 %s의 리더를 우선합니다");
    add(
        "TOPIC_UNEVEN",
        "uneven replica counts for %s: broker %s has %s and broker %s has %s",
        "%s의 복제본 수 불균형: 브로커 %s에 %s개, 브로커 %s에 %s개");
    add(
        "TOPIC_EXCHANGE",
        "swapped with a replica of another topic, of which broker %s has too many",
        "브로커 %s에 너무 많은 다른 토픽의 복제본과 맞바꿉니다");
    add(
        "COPIES_UNEVEN",
        "uneven replica counts: broker %s has %s and broker %s has %s",
        "복제본 수 불균형: 브로커 %s에 %s개, 브로커 %s에 %s개");
    add(
        "DISK_UNEVEN",
        "uneven disk usage: broker %s stores %s MB and broker %s stores %s MB",
        "디스크 사용량 불균형: 브로커 %s에 %s MB, 브로커 %s에 %s MB");
    add(
        "LEADERS_UNEVEN",
        "uneven leader counts: broker %s has %s and broker %s has %s",
        "리더 수 불균형: 브로커 %s에 %s개, 브로커 %s에 %s개");
    add(
        "TOPIC_LEADERS_UNEVEN",
        "uneven leader counts for %s: broker %s has %s and broker %s has %s",
        "%s의 리더 수 불균형: 브로커 %s에 %s개, 브로커 %s에 %s개");
    add("DISK_OVERFULL", "the disk of broker %s is nearly full", "브로커 %s의 디스크가 거의 찼습니다");
    add(
        "SENT_BYTES_UNEVEN",
        "uneven traffic: broker %s sends %s KiB/s and broker %s sends %s KiB/s",
        "트래픽 불균형: 브로커 %s 송신 %s KiB/s, 브로커 %s 송신 %s KiB/s");
  }

  private static void add(String code, String english, String korean) {
    FORMATS.put(code, List.of(english, korean));
  }

  /**
   * Returns the message for a code. An unknown code from a later release is shown as is, with its
   * values.
   */
  public String of(String code, List<String> values) {
    List<String> formats = FORMATS.get(code);
    if (formats == null) {
      return (code + " " + String.join(" ", values)).strip();
    }
    return (this == ENGLISH ? formats.getFirst() : formats.getLast()).formatted(values.toArray());
  }
}
