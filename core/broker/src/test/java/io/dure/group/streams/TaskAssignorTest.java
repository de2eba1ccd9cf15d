package io.dure.group.streams;

import static io.dure.group.streams.Application.ZONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.group.member.PartitionSet;
import io.dure.group.streams.Application.Kind;
import io.dure.group.streams.TaskAssignor.Candidate;
import io.dure.group.streams.TaskKey.Role;
import io.dure.sim.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the assignor's properties on random groups, and compares it with Kafka's. */
class TaskAssignorTest {
  private static final int SEEDS = Seeds.atLeast(30);
  private static final int STEPS = 12;

  /** The processes of the random groups. */
  private record Shape(int zones, boolean hasEqualThreads) {
    static final Shape PLAIN = new Shape(1, true);
    static final Shape UNEQUAL = new Shape(1, false);
    static final Shape ZONED = new Shape(3, false);
  }

  /** Starts or kills a process, or removes a thread. */
  private static void change(Application application, Shape shape, int seed, Random random) {
    List<String> processes = application.processes();
    int choice = processes.size() < 2 ? 0 : random.nextInt(shape.hasEqualThreads ? 5 : 6);
    if (choice < 3) {
      application.start(
          1 + (shape.hasEqualThreads ? seed % 4 : random.nextInt(4)),
          Map.of(ZONE, "z" + random.nextInt(shape.zones)));
    } else if (choice < 5) {
      application.kill(processes.get(random.nextInt(processes.size())));
    } else {
      List<String> ids = List.copyOf(application.members.keySet());
      application.members.remove(ids.get(random.nextInt(ids.size())));
    }
  }

  /** Runs the check after each change of each random group. */
  private static void always(Consumer<Application> check, Shape... shapes) {
    for (Shape shape : shapes) {
      for (int seed = 0; seed < SEEDS; seed++) {
        var random = new Random(seed * 7919L);
        Application application = Application.random(random);
        for (int step = 0; step < STEPS; step++) {
          change(application, shape, seed, random);
          application.adopt(application.assign());
          try {
            check.accept(application);
          } catch (AssertionError e) {
            throw new AssertionError(
                "%s, seed %d, step %d: %s".formatted(shape, seed, step, e.getMessage()), e);
          }
        }
      }
    }
  }

  private static List<String> ofCopies(
      Application application, Task task, Function<Candidate, String> property) {
    return application.members.values().stream()
        .flatMap(member ->
            Stream.of(Role.values())
                .filter(it ->
                    member.before().contains(new TaskKey(task.subtopology(), it), task.partition()))
                .map(_ -> property.apply(member)))
        .toList();
  }

  @Test
  void everyTaskIsActiveOnceAndHasItsStandbysInOtherProcesses() {
    always(
        it -> {
          Map<Task, List<Candidate>> active = it.holders(Role.ACTIVE);
          assertThat(active).hasSize(it.stateful.size() + it.stateless.size());
          assertThat(active.values()).allMatch(owners -> owners.size() == 1);
          int copies = Math.min(it.standbys + 1, it.processes().size());
          for (Task task : it.stateful) {
            assertThat(ofCopies(it, task, Candidate::processId))
                .hasSize(copies)
                .doesNotHaveDuplicates();
          }
          it.stateless.forEach(
              task -> assertThat(ofCopies(it, task, Candidate::processId)).hasSize(1));
        },
        Shape.UNEQUAL,
        Shape.ZONED);
  }

  @Test
  void activeTasksAreBalancedByMemberAndByProcess() {
    always(
        it -> {
          assertThat(it.memberSpread(Kind.STATEFUL)).isLessThanOrEqualTo(1);
          assertThat(it.memberSpread(Kind.ACTIVE)).isLessThanOrEqualTo(1);
          assertThat(it.processDeviation(Kind.STATEFUL)).isLessThan(1);
          assertThat(it.processDeviation(Kind.ACTIVE)).isLessThan(2);
        },
        Shape.PLAIN,
        Shape.ZONED);
  }

  /** With unequal processes, a large one cannot get its share, because it has each task once. */
  @Test
  void allTasksAreBalancedAmongEqualProcesses() {
    always(
        it -> {
          assertThat(it.memberSpread(Kind.ALL)).isLessThanOrEqualTo(2);
          assertThat(it.processDeviation(Kind.ALL)).isLessThan(2);
        },
        Shape.PLAIN);
  }

  @Test
  void noStandbyCanMoveToMemberWithTwoTasksFewer() {
    always(
        it ->
            it.holders(Role.STANDBY)
                .forEach((task, holders) -> {
                  List<String> taken = ofCopies(it, task, Candidate::processId);
                  for (Candidate from : holders) {
                    for (Candidate to : it.members.values()) {
                      if (to.processId().equals(from.processId())
                          || (!taken.contains(to.processId()) && to.tags().equals(from.tags()))) {
                        assertThat(from.before().size() - to.before().size()).isLessThan(2);
                      }
                    }
                  }
                }),
        Shape.UNEQUAL,
        Shape.ZONED);
  }

  @Test
  void copiesOfTaskAreInAsManyZonesAsPossible() {
    always(
        it -> {
          long zones = it.members.values().stream().map(Candidate::tags).distinct().count();
          for (Task task : it.stateful) {
            List<String> its = ofCopies(it, task, member -> member.tags().toString());
            assertThat(Set.copyOf(its)).hasSize((int) Math.min(zones, its.size()));
          }
        },
        Shape.ZONED);
  }

  @Test
  void standbyDiffersInEveryTagIfItCan() {
    var application = new Application(1).addSubtopology(24, true);
    application.tagNames = List.of(ZONE, "cluster");
    for (int i = 0; i < 6; i++) {
      application.start(2, Map.of(ZONE, "z" + i % 3, "cluster", "c" + i % 2));
    }

    application.adopt(application.assign());

    for (Task task : application.stateful) {
      for (String tag : application.tagNames) {
        assertThat(ofCopies(application, task, it -> it.tags().getOrDefault(tag, "")))
            .doesNotHaveDuplicates();
      }
    }
  }

  @Test
  void unchangedGroupMovesNothing() {
    always(
        it -> assertThat(it.assign()).isEqualTo(it.current()),
        Shape.PLAIN,
        Shape.UNEQUAL,
        Shape.ZONED);
  }

  @Test
  void resultDoesNotDependOnOrderOfMembers() {
    always(
        it -> {
          it.start(2, Map.of(ZONE, "z0"));
          var shuffled = new ArrayList<>(it.members.values());
          Collections.shuffle(shuffled, new Random(1));
          assertThat(
                  TaskAssignor.assign(
                      shuffled, it.stateful, it.stateless, it.standbys, it.tagNames))
              .isEqualTo(it.assign());
        },
        Shape.ZONED);
  }

  /** A task is restored elsewhere only if the processes of its standbys have their share. */
  @Test
  void tasksOfKilledProcessGoToTheirStandbysAsFarAsBalanceAllows() {
    always(
        it -> {
          if (it.processes().size() < 3) {
            return;
          }
          String victim = it.processes().getFirst();
          Map<Task, List<Candidate>> owners = it.holders(Role.ACTIVE);
          Map<Task, List<Candidate>> standbys = it.holders(Role.STANDBY);
          Set<Map.Entry<Task, String>> warm = it.placements(Role.STANDBY);
          it.kill(victim);
          it.adopt(it.assign());
          Set<Map.Entry<Task, String>> active = it.placements(Role.ACTIVE);
          var cold = new HashMap<String, Integer>();
          active.stream()
              .filter(now -> standbys.containsKey(now.getKey()) && !warm.contains(now))
              .filter(now -> isOf(owners.getOrDefault(now.getKey(), List.of()), victim))
              .forEach(now -> cold.merge(now.getValue(), 1, Integer::sum));
          // A process that restores a task has taken over all the tasks for which it had state.
          for (Map.Entry<Task, String> standby : warm) {
            Task task = standby.getKey();
            if (cold.containsKey(standby.getValue())
                && isOf(owners.getOrDefault(task, List.of()), victim)) {
              assertThat(active).anyMatch(now -> now.getKey().equals(task) && warm.contains(now));
            }
          }
        },
        Shape.PLAIN,
        Shape.ZONED);
  }

  private static boolean isOf(List<Candidate> members, String process) {
    return members.stream().anyMatch(it -> it.processId().equals(process));
  }

  @Test
  void standbysOfProcessAreSpreadSoThatMostOfItsTasksFailOverWithoutRestoration() {
    for (int processes = 3; processes <= 6; processes++) {
      for (int victim = 0; victim < processes; victim++) {
        var application = new Application(1).addSubtopology(12 * processes, true);
        for (int i = 0; i < processes; i++) {
          application.start(2, Map.of());
        }
        application.adopt(application.assign());
        Set<Map.Entry<Task, String>> warm = application.placements(Role.values());

        application.kill(application.processes().get(victim));
        application.adopt(application.assign());

        assertThat(application.coldTasks(Role.ACTIVE, warm))
            .as("process %d of %d", victim, processes)
            .isLessThanOrEqualTo(2);
      }
    }
  }

  /** KAFKA-20719. */
  @Test
  void reportedOffsetsRestoreAssignmentAfterFullRestart() {
    always(
        it -> {
          Set<Map.Entry<Task, String>> active = it.placements(Role.ACTIVE);
          Set<Map.Entry<Task, String>> standby = it.placements(Role.STANDBY);
          it.restart(new Random(1));
          it.adopt(it.assign());
          assertThat(it.coldTasks(Role.ACTIVE, active)).as("active").isZero();
          // Other threads of a process may get its tasks, which can make one more move worthwhile.
          if (it.stateless.isEmpty()) {
            assertThat(it.coldTasks(Role.STANDBY, standby)).as("standby").isLessThanOrEqualTo(1);
          }
        },
        Shape.PLAIN,
        Shape.ZONED);
  }

  @Test
  @Tag("slow")
  void balanceIsBetterThanKafkasWithAboutAsManyMoves() {
    for (Shape shape : List.of(Shape.PLAIN, Shape.UNEQUAL)) {
      Map<String, Double> ours = totals(shape, Application::assign);
      Map<String, Double> kafkas = totals(shape, Application::assignAsKafka);
      System.out.printf("%s%n Dure:  %s%n Kafka: %s%n", shape, ours, kafkas);
      // The stricter balance costs a few more moves.
      ours.forEach((measure, total) ->
          assertThat(total)
              .as("%s, %s", shape, measure)
              .isLessThanOrEqualTo(
                  kafkas.getOrDefault(measure, 0.0)
                      * (measure.matches("(moved|restored) .*") ? 1.1 : 1)));
    }
  }

  /** Sums each measure over all changes of all random groups. Less is better. */
  private static Map<String, Double> totals(
      Shape shape, Function<Application, Map<String, PartitionSet<TaskKey>>> assignor) {
    var totals = new TreeMap<String, Double>();
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new Random(seed * 7919L);
      Application it = Application.random(random);
      for (int step = 0; step < STEPS; step++) {
        change(it, shape, seed, random);
        Set<Map.Entry<Task, String>> active = it.placements(Role.ACTIVE);
        Set<Map.Entry<Task, String>> warm = it.placements(Role.values());
        it.adopt(assignor.apply(it));
        long moved = it.placements(Role.ACTIVE).stream().filter(p -> !active.contains(p)).count();
        totals.merge("moved active", (double) moved, Double::sum);
        totals.merge("restored active", (double) it.coldTasks(Role.ACTIVE, warm), Double::sum);
        totals.merge("restored standby", (double) it.coldTasks(Role.STANDBY, warm), Double::sum);
        for (Kind kind : Kind.values()) {
          totals.merge("member spread " + kind, (double) it.memberSpread(kind), Double::sum);
          totals.merge("process deviation " + kind, it.processDeviation(kind), Double::sum);
        }
      }
    }
    totals.replaceAll((_, total) -> Math.rint(total));
    return totals;
  }
}
