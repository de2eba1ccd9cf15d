package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.TopicId;
import io.dure.sim.Seeds;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random requests from a seed. After every step, a replayed shard must have the same stable
 * state, which {@link GroupShardFixture} checks. Every request must get exactly one response, and
 * no request may be pending at the end.
 */
class ReplayTest {
  private final GroupShardFixture fixture =
      new GroupShardFixture(
          Modified.of(GroupSettings.DEFAULTS).with(GroupSettings::maxMembers, 5).get());
  private final List<Long> tickets = new ArrayList<>();
  private final Map<String, GroupResponse.Joined> joined = new HashMap<>();

  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void replayedShardMatchesOriginalAfterEveryStep(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 400; i++) {
      step(random);
      collect();
    }
    for (int producer = 0; producer < 3; producer++) {
      fixture.endTransaction(producer, random.nextBoolean());
    }
    fixture.advanceTime(400_000);
    assertThat(tickets).allMatch(t -> !fixture.isPending(t));
    assertThat(fixture.state()).isIn("Empty", "Dead");
  }

  static LongStream seeds() {
    return LongStream.range(0, Seeds.scaled(40));
  }

  private void collect() {
    for (long ticket : tickets) {
      if (!fixture.isPending(ticket)
          && fixture.responseTo(ticket) instanceof GroupResponse.Joined j
          && (j.error() == WireError.NONE || j.error() == WireError.MEMBER_ID_REQUIRED)) {
        joined.merge(j.memberId(), j, (a, b) -> a.generation() > b.generation() ? a : b);
      }
    }
    tickets.removeIf(t -> !fixture.isPending(t));
  }

  private void step(Random random) {
    List<GroupResponse.Joined> known = new ArrayList<>(joined.values());
    GroupResponse.Joined one =
        known.isEmpty()
            ? GroupResponse.Joined.rejected(WireError.NONE, "nobody")
            : known.get(random.nextInt(known.size()));
    Optional<String> name =
        random.nextInt(3) == 0 ? Optional.of("static" + random.nextInt(3)) : Optional.empty();
    String[] protocols =
        random.nextInt(4) == 0
            ? new String[] {"sticky", "range"}
            : new String[] {"range", "sticky"};
    switch (random.nextInt(18)) {
      case 0, 1 -> tickets.add(fixture.submit(fixture.join("", name, protocols)));
      case 2, 3 ->
          tickets.add(fixture.submit(fixture.join(one.memberId(), Optional.empty(), protocols)));
      case 4, 5, 6 -> tickets.add(fixture.submit(fixture.sync(one, assignments(one))));
      case 7 -> fixture.heartbeat(one.memberId(), one.generation());
      case 8 ->
          tickets.add(
              fixture.submit(
                  fixture.commit(
                      one.memberId(),
                      one.generation(),
                      "t" + random.nextInt(3),
                      random.nextInt(4),
                      random.nextInt(100))));
      case 9 -> fixture.advanceTime(random.nextInt(400));
      case 10 -> fixture.advanceTime(random.nextInt(random.nextInt(10) == 0 ? 12_000 : 1_000));
      case 11 ->
          fixture.call(
              new GroupCommand.Leave(
                  GroupShardFixture.GROUP,
                  random.nextInt(3) == 0
                      ? List.of(new MemberRef("", Optional.of("static0")))
                      : List.of(MemberRef.dynamic(one.memberId()))));
      case 12 -> {
        if (random.nextInt(6) == 0) {
          fixture.call(new GroupCommand.DeleteGroup(GroupShardFixture.GROUP));
        }
      }
      case 13 ->
          fixture.call(
              new GroupCommand.DeleteOffsets(
                  GroupShardFixture.GROUP,
                  List.of(
                      new OffsetKey("t" + random.nextInt(3), TopicId.ZERO, random.nextInt(4)))));
      case 14, 15 -> {
        var ref = MemberRef.dynamic(random.nextBoolean() ? one.memberId() : "");
        fixture.call(
            fixture.commitInTransaction(
                random.nextInt(3),
                ref,
                ref.memberId().isEmpty() ? -1 : one.generation(),
                "t" + random.nextInt(3),
                random.nextInt(4),
                random.nextInt(100)));
      }
      case 16 -> fixture.endTransaction(random.nextInt(3), random.nextInt(3) > 0);
      case 17 -> {
        if (random.nextInt(6) == 0) {
          fixture.failOver();
          tickets.clear();
        }
      }
    }
  }

  private static Map<String, String> assignments(GroupResponse.Joined one) {
    var all = new HashMap<String, String>();
    one.members().forEach(m -> all.put(m.memberId(), m.memberId() + one.generation()));
    return all;
  }
}
