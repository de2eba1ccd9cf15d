import java.util.concurrent.atomic.AtomicLong;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.Collector;

/**
 * A job that copies a topic to an exactly-once sink. Arguments: BOOTSTRAP INPUT OUTPUT TIMEOUT_MS
 * PAUSE_MS, and settings as KEY=VALUE. It pauses once, after the record "3".
 */
public class FlinkCopy {
  private static final AtomicLong PAUSE_MS = new AtomicLong();

  private static void copy(String value, Collector<String> out) throws InterruptedException {
    out.collect(value);
    if (value.equals("3")) {
      Thread.sleep(PAUSE_MS.getAndSet(0));
    }
  }

  public static void main(String[] args) throws Exception {
    PAUSE_MS.set(Long.parseLong(args[4]));
    var settings = new Configuration();
    settings.setString("rest.bind-address", "127.0.0.1");
    settings.setString("jobmanager.bind-host", "127.0.0.1");
    for (int i = 5; i < args.length; i++) {
      String[] setting = args[i].split("=", 2);
      settings.setString(setting[0], setting[1]);
    }
    var source =
        KafkaSource.<String>builder()
            .setBootstrapServers(args[0])
            .setTopics(args[1])
            .setGroupId(args[2])
            .setValueOnlyDeserializer(new SimpleStringSchema())
            .build();
    var sink =
        KafkaSink.<String>builder()
            .setBootstrapServers(args[0])
            .setRecordSerializer(
                KafkaRecordSerializationSchema.builder()
                    .setTopic(args[2])
                    .setValueSerializationSchema(new SimpleStringSchema())
                    .build())
            .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
            .setTransactionalIdPrefix(args[2])
            // Flink's default of an hour exceeds the maximum of both Kafka and Dure.
            .setProperty("transaction.timeout.ms", args[3])
            .build();
    var job = StreamExecutionEnvironment.createLocalEnvironment(2, settings);
    job.enableCheckpointing(1_000);
    job.fromSource(source, WatermarkStrategy.noWatermarks(), "input")
        .flatMap(FlinkCopy::copy, Types.STRING)
        .sinkTo(sink);
    job.execute();
  }
}
