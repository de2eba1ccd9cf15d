package io.dure.it.command;

import static io.dure.base.JsonAssertions.assertJson;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Commands that write JSON from records keep their released fields. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
class JsonOutputIT {
  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) throws Exception {
    cluster = ClusterFork.start(1, directory, "backup.url=file://" + directory.resolve("store"));
    json("topic create t -p 1");
    DureProcess.run(cluster.bootstrap(), "a\nb\nc\n", "produce", "t");
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private String json(String command) throws Exception {
    return DureProcess.run(cluster.bootstrap(), "", (command + " -o json").split(" ", -1)).out();
  }

  @Test
  void groupCommands() throws Exception {
    assertJson(
        json("group reset g --create --topic t --to latest"),
        """
        {'group':'g','dryRun':false,'members':0,'partitions':[
         {'topic':'t','partition':0,'offset':3,'previous':null,'skipped':null,'repeated':null}],
         'undoCommand':'./dure group reset --offsets=t:0=none -b %s g'}
        """
            .formatted(cluster.bootstrap()));
    assertJson(
        json("group describe g"),
        """
        [{'id':'g','state':'Empty','type':'Classic','members':0,'lag':0,'unmeasured':0,'hidden':0,'quotas':[],'deleted':0,'timeLagMs':0,'partitions':[
         {'topic':'t','partition':0,'committed':3,'end':3,'lag':0,'deleted':0,'member':null,'client':null,
          'host':null,'timeLagMs':0}],'diagnosis':{'kind':'NO_MEMBERS','partitions':[],'problem':null,
          'hasHistory':false},'streams':null}]
        """);
  }

  @Test
  void queueCommands() throws Exception {
    json("queue create q --topic t");

    assertJson(
        json("queue reset q --to 1 --yes"),
        """
        {'group':'q','dryRun':false,'partitions':[
         {'topic':'t','partition':0,'offset':1,'previous':0,'lag':2,'previousLag':3}]}
        """);
    String counts =
        "'lag':2,'waiting':2,'inFlight':0,'delayed':0,'blocked':0,'archiving':0,'dead':0,'deadNow':0,'deleted':0,'oldestWaitingMs':0";
    assertJson(
        json("queue describe q").replaceAll("\"oldestWaitingMs\":\\d+", "\"oldestWaitingMs\":0"),
        """
        [{'id':'q','state':'Empty','members':0,%s,'hidden':0,'quotas':[],'deadLetterTopic':'dlq.q','problems':[],'workers':[],
         'partitions':[{'topic':'t','partition':0,'start':1,'end':3,%s,'nextDueInMs':null,'holders':[]}]}]
        """
            .formatted(counts, counts));
  }

  @Test
  void backupCommands() throws Exception {
    String point = "{'name':'P','timeMs':0,'holdMs':0,'notices':[],'unavailableTopics':0}";
    String ref = "{'url':'U','name':'P'}";

    assertJson(backup("create"), point);
    assertThat(backup("list"))
        .startsWith(
            "{\"url\":\"U\",\"clusterId\":\"I\",\"isOwn\":true,\"points\":[{\"name\":\"P\",\"timeMs\":0}");
    assertJson(
        backup("verify"),
        "{'ok':true,'point':%s,'bytes':0,'damage':[],'unavailable':[]}".formatted(ref));
    assertJson(
        backup("restore --topic t --as u --dry-run"),
        "{'point':%s,'topics':['u'],'notices':[],'gaps':[],'changes':['adds the offsets of groups and the state of queues in the restored topics']}"
            .formatted(ref));
    String restore =
        """
        {'id':'I','from':%s,'options':{'topic':'t','newName':'u','settings':{},'withoutUsers':false,
          'topics':['t'],'excluded':[],'groups':true,'withMetadata':false},
         'phase':'FINISHED','notices':[],'progress':null,'problem':null,'gaps':[],'unacceptedGaps':[]}
        """
            .formatted(ref);
    assertJson(backup("restore --topic t --as u"), restore);
    String status =
        """
        {'ageMs':0,'checkAgeMs':0,'controller':'n1','nowMs':0,'requestedMs':0,'url':'U','intervalMs':0,'retentionMs':0,'isKnown':true,
         'points':3,'oldestMs':0,'newest':%s,'attempt':null,'problem':null,'expiryProblem':null,'restore':%s,
         'settingNotices':[],'health':{'checkedMs':0,'checkProblem':null,'damagedRanges':0,'unreadableRanges':0,
          'damage':[],'otherLocations':[],'pendingPurges':[],'purgeSinceMs':null,'missingPoints':0}}
        """
            .formatted(point, restore);
    // The end of the restore adds a point.
    BackupClient.eventually().untilAsserted(() -> assertJson(backup("status"), status));
  }

  /** Replaces the values that differ between runs. */
  private String backup(String command) throws Exception {
    return json("backup " + command)
        .replaceAll("(checkAgeMs|checkedMs)\":null", "$1\":0") // the first check may still run
        .replaceAll("(Ms|bytes)\":\\d+", "$1\":0")
        .replaceAll("(\"id|clusterId)\":\"[^\"]+", "$1\":\"I")
        .replaceAll("file://[^\"]+", "U")
        .replaceAll("\\d{8}T[\\d.]+Z", "P");
  }

  @Test
  void truncation() throws Exception {
    assertJson(
        json("topic truncate t --to 2 --dry-run"),
        """
        {'name':'t','dryRun':true,'deleted':2,'partitions':[
         {'partition':0,'previous':0,'start':2,'end':3,'deleted':2}]}
        """);
  }
}
