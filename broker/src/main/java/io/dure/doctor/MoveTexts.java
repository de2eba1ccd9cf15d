package io.dure.doctor;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The texts of the balancer's reason codes, for the command line and the console. */
public enum MoveTexts {
  ENGLISH,
  KOREAN;

  /** For each code, one format string per language. */
  private static final Map<String, List<String>> FORMATS = new HashMap<>();

  static {
    add("MANUAL", "asked for", "요청한 이동입니다");
    add(
        "LOST",
        "broker %s is dead: its copies are made on others",
        "브로커 %s의 소식이 끊겼습니다: 복제본을 다른 브로커에 만듭니다");
    add(
        "DECOMMISSIONED",
        "broker %s is to be emptied: its copies are made on others",
        "브로커 %s을(를) 비웁니다: 복제본을 다른 브로커에 만듭니다");
    add(
        "DECOMMISSIONED_WITHOUT_TARGET",
        "broker %s is to be emptied: no other broker is left for its copy",
        "브로커 %s을(를) 비웁니다: 복제본을 맡을 다른 브로커가 없습니다");
    add(
        "COPIES_MISSING",
        "%s of the %s copies that are wanted are there",
        "있어야 할 복제본 %2$s개 가운데 %1$s개만 있습니다");
    add(
        "RACK",
        "two copies are in rack %s while another rack has none",
        "랙 %s에 복제본이 둘인데 하나도 없는 랙이 있습니다");
    add(
        "TOPIC_UNEVEN",
        "of %s broker %s has %s copies and broker %s has %s",
        "%s의 복제본이 브로커 %s에 %s개, 브로커 %s에 %s개 있습니다");
    add(
        "TOPIC_EXCHANGE",
        "in exchange for a copy of another topic, of which broker %s has too many",
        "브로커 %s에 너무 많은 다른 토픽의 복제본과 맞바꿉니다");
    add(
        "COPIES_UNEVEN",
        "broker %s has %s copies and broker %s has %s",
        "복제본이 브로커 %s에 %s개, 브로커 %s에 %s개 있습니다");
    add(
        "DISK_UNEVEN",
        "broker %s holds %s MB and broker %s holds %s MB",
        "브로커 %s에는 %s MB, 브로커 %s에는 %s MB가 있습니다");
    add(
        "LEADERS_UNEVEN",
        "broker %s leads %s partitions and broker %s leads %s",
        "브로커 %s은(는) 파티션 %s개, 브로커 %s은(는) %s개의 리더입니다");
    add(
        "TOPIC_LEADERS_UNEVEN",
        "of %s broker %s leads %s partitions and broker %s leads %s",
        "%s에서 브로커 %s은(는) 파티션 %s개, 브로커 %s은(는) %s개의 리더입니다");
    add(
        "TRAFFIC_UNEVEN",
        "the leaders on broker %s take in %s kB/s and those on broker %s take in %s kB/s",
        "브로커 %s의 리더에는 %s kB/s, 브로커 %s의 리더에는 %s kB/s가 들어옵니다");
  }

  private static void add(String code, String english, String korean) {
    FORMATS.put(code, List.of(english, korean));
  }

  /** A code of a later release is shown with its values. */
  public String of(String code, List<String> values) {
    List<String> formats = FORMATS.get(code);
    if (formats == null) {
      return (code + " " + String.join(" ", values)).strip();
    }
    return (this == ENGLISH ? formats.getFirst() : formats.getLast()).formatted(values.toArray());
  }
}
