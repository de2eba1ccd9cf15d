package io.dure.bench.micro;

import io.dure.wire.RequestFrame;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures the decoding of a produce request. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class RequestParsing {
  private static final short VERSION = 9;

  @Param({"1", "6"})
  int partitions;

  private ByteBuffer frame;

  @Setup(Level.Trial)
  public void encode() {
    var topic = new TopicProduceData().setName("orders");
    for (int index = 0; index < partitions; index++) {
      topic
          .partitionData()
          .add(
              new PartitionProduceData()
                  .setIndex(index)
                  .setRecords(MemoryRecords.readableRecords(Batches.of(16_384))));
    }
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(topic);
    frame = RequestFrame.encode(ApiKeys.PRODUCE, VERSION, 7, "producer-1", request);
  }

  @Benchmark
  public RequestFrame decode() {
    RequestFrame decoded = RequestFrame.decode(frame.duplicate(), Set.of(ApiKeys.PRODUCE));
    if (!(decoded instanceof RequestFrame.Decoded)) {
      throw new IllegalStateException(decoded.toString());
    }
    return decoded;
  }
}
