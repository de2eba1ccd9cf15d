package io.dure.cli.mirror;

import static io.dure.base.JsonAssertions.assertJson;
import static io.dure.cli.mirror.Reports.copying;
import static io.dure.cli.mirror.Reports.mirror;
import static io.dure.cli.mirror.Reports.sealed;
import static io.dure.cli.mirror.Reports.stopped;
import static io.dure.cli.mirror.Reports.sync;
import static io.dure.cli.mirror.Reports.topic;

import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import io.dure.model.MirrorPhase;
import io.dure.rpc.SourceReport;
import io.dure.rpc.SyncStatus;
import io.dure.text.Json;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The released JSON fields of the mirror commands. Some come from the records of the admin API. */
class MirrorJsonTest {
  @Test
  void statusKeepsItsFields() {
    var stop = new CopyStop(CopyStop.Cause.RECORDS_DELETED, 3, "Gone.");
    var report =
        mirror(
            sync(Optional.empty(), List.of(new SyncStatus.Growth("a", 0, 5, 6))),
            topic("a", MirrorPhase.FOLLOWING, copying(0, 7, 9), stopped(1, stop)));

    assertJson(
        Json.write(MirrorJson.of(report)).replace(stop.remedy("old", "a"), "REMEDY"),
        """
        {'name':'old', 'source':'127.0.0.1:1', 'sourceClusterId':'cluster', 'paused':false,
        'finished':false, 'switchPhase':null, 'state':'STOPPED', 'reason':'Gone.', 'lag':null,
        'behindMs':null, 'contactAgeMs':null, 'bytesPerSecond':1024, 'copiedBytes':0,
        'sourceProblem':null, 'blockers':[], 'problems':[],
        'blockerCodes':[], 'problemCodes':[], 'remaining':[], 'redeliveredRecords':0,
        'groups':2, 'offsetsAgeMs':4000,
        'acls':0, 'grown':[{'topic':'a', 'partition':0, 'copiedEnd':5, 'sourceEnd':6}],
        'grownAgeMs':0,
        'options':{'topics':[], 'exclude':[], 'groups':[], 'acls':true, 'wideAcls':false,
        'stopOnDeleted':false,
        'rateLimit':104857600},
        'topics':[{'name':'a', 'phase':'FOLLOWING', 'state':'STOPPED', 'reason':'Gone.',
        'lag':null, 'behindMs':null, 'contactAgeMs':null, 'bytesPerSecond':1024, 'copiedBytes':0,
        'partitions':[{'partition':0, 'leader':1, 'start':0, 'end':7, 'sourceEnd':9, 'skipped':0,
        'state':'COPYING', 'reason':null, 'lag':2, 'behindMs':30000, 'contactAgeMs':0,
        'bytesPerSecond':1024, 'copiedBytes':0, 'stop':null},{'partition':1, 'leader':1,
        'start':null, 'end':null, 'sourceEnd':null, 'skipped':null,
        'state':'STOPPED', 'reason':'Gone.',
        'lag':null, 'behindMs':null, 'contactAgeMs':null, 'bytesPerSecond':0, 'copiedBytes':0,
        'stop':{'cause':'RECORDS_DELETED', 'offset':3, 'detail':'Gone.', 'remedy':'REMEDY'}}]}]}
        """);
  }

  @Test
  void checkKeepsItsFields() {
    var topic = new SourceReport.Topic("a", 2, 30, Optional.empty(), true);
    var finding = new SourceReport.Finding(true, "Message.", "Remedy.");
    var report =
        new SourceReport(
            "id", "4.1", 3, List.of(topic), 4, Optional.empty(), List.of("ann"), List.of(finding));

    assertJson(
        Json.write(new MirrorCheckCommand.Result(false, report)),
        """
        {'ok':false,'clusterId':'id','version':'4.1','brokers':3,'groups':4,'acls':null,'users':['ann'],
         'topics':[{'name':'a','partitions':2,'offsets':30,'sizeBytes':null,'compacted':true}],
         'findings':[{'blocking':true,'message':'Message.','remedy':'Remedy.'}]}
        """);
  }

  @Test
  void failoverKeepsItsFields() {
    var before = mirror(Reports.REACHABLE, topic("a", MirrorPhase.FOLLOWING, copying(0, 10, 15)));
    var open = new CopySeal.OpenTransaction(42, (short) 3, 8);
    var after = topic("a", MirrorPhase.FAILED_OVER, sealed(0, 10, Optional.of(15L), open));

    assertJson(
        Json.write(FailoverLoss.of(before, List.of(after)).asMap()),
        """
        {'lostOffsets':5, 'lostOffsetsExact':false, 'contactAgeMs':0, 'offsetsAgeMs':4000, 'abortedTransactions':1,
        'partitions':[{'topic':'a', 'partition':0, 'end':10, 'sourceEnd':15, 'lostOffsets':5,
        'completeAt':'1970-01-01T00:00:00Z', 'abortedTransactions':1,
        'transactions':[{'producerId':42, 'producerEpoch':3, 'firstOffset':8}]}]}
        """);
  }
}
