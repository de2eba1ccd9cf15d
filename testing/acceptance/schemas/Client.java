import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.SchemaReference;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import org.apache.flink.avro.shaded.org.apache.avro.Schema;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericDatumReader;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericDatumWriter;
import org.apache.flink.avro.shaded.org.apache.avro.io.DecoderFactory;
import org.apache.flink.avro.shaded.org.apache.avro.io.EncoderFactory;
import org.apache.flink.formats.avro.registry.confluent.ConfluentSchemaRegistryCoder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes or reads one Avro record in each topic with Confluent's Java client; see run. */
public final class Client {
  private static final String CUSTOMER = "{\"name\": \"김하나\", \"city\": \"Seoul\"}";
  private static final String ORDER = "{\"customer\": " + CUSTOMER + ", \"amount\": 42}";

  private final Map<String, Object> kafka = new HashMap<>();
  private final CachedSchemaRegistryClient registry;

  private Client() {
    kafka.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    var settings = new HashMap<String, Object>();
    if (System.getenv("CA") != null) {
      Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", System.getenv("CA"))
          .forEach((key, value) -> {
            kafka.put(key, value);
            settings.put("schema.registry." + key, value);
          });
      kafka.put("security.protocol", "SASL_SSL");
      kafka.put("sasl.mechanism", "SCRAM-SHA-512");
      kafka.put(
          "sasl.jaas.config",
          "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
              .formatted((Object[]) System.getenv("LOGIN").split(":", 2)));
      settings.put("basic.auth.credentials.source", "USER_INFO");
      settings.put("basic.auth.user.info", System.getenv("LOGIN"));
    }
    registry = new CachedSchemaRegistryClient(System.getenv("REGISTRY"), 100, settings);
  }

  public static void main(String[] args) throws Exception {
    List<String> topics = List.of(args).subList(1, args.length);
    if (args[0].equals("write")) {
      new Client().write(topics);
    } else {
      new Client().read(topics);
    }
  }

  private void write(List<String> topics) throws Exception {
    var customer = new AvroSchema(Files.readString(Path.of(System.getenv("FILES"), "customer.avsc")));
    registry.register("customer.avsc", customer);
    var order =
        new AvroSchema(
            Files.readString(Path.of(System.getenv("FILES"), "order.avsc")),
            List.of(new SchemaReference("shop.Customer", "customer.avsc", 1)),
            Map.of("shop.Customer", customer.canonicalString()),
            null);
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(kafka, bytes, bytes)) {
      for (String topic : topics) {
        boolean isOrder = topic.contains("-order-");
        AvroSchema schema = isOrder ? order : customer;
        int id = registry.register(topic + "-value", schema);
        checkSubject(topic + "-value", schema, id);
        var out = new ByteArrayOutputStream();
        out.write(ByteBuffer.allocate(5).put((byte) 0).putInt(id).array());
        Schema raw = schema.rawSchema();
        var json = DecoderFactory.get().jsonDecoder(raw, isOrder ? ORDER : CUSTOMER);
        new GenericDatumWriter<>(raw)
            .write(
                new GenericDatumReader<>(raw).read(null, json),
                EncoderFactory.get().directBinaryEncoder(out, null));
        producer.send(new ProducerRecord<>(topic, out.toByteArray())).get();
      }
    }
  }

  /** Uses the other calls of serializers and of Maven plugins. */
  private void checkSubject(String subject, AvroSchema schema, int id) throws Exception {
    var other = new AvroSchema("\"int\"");
    registry.reset();
    require(registry.getId(subject, schema) == id, "the lookup");
    require(registry.getLatestSchemaMetadata(subject).getId() == id, "the latest version");
    require(registry.getAllSubjects().contains(subject), "the list of subjects");
    require(!registry.testCompatibilityVerbose(subject, other).isEmpty(), "the test");
    try {
      registry.register(subject, other);
      require(false, "the rejection");
    } catch (RestClientException e) {
      require(e.getErrorCode() == 40901, "the error code");
    }
  }

  private static void require(boolean condition, String what) {
    if (!condition) {
      throw new AssertionError(what + " is wrong");
    }
  }

  private void read(List<String> topics) throws Exception {
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(kafka, bytes, bytes)) {
      consumer.assign(topics.stream().map(topic -> new TopicPartition(topic, 0)).toList());
      consumer.seekToBeginning(List.of());
      for (int left = topics.size(), polls = 0; left > 0 && polls < 100; polls++) {
        for (var record : consumer.poll(Duration.ofMillis(300))) {
          var in = new ByteArrayInputStream(record.value());
          Schema schema = new ConfluentSchemaRegistryCoder(registry).readSchema(in);
          var decoder = DecoderFactory.get().binaryDecoder(in, null);
          System.out.println(
              record.topic() + " " + new GenericDatumReader<>(schema).read(null, decoder));
          left--;
        }
      }
    }
  }
}
