import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TimestampProto;
import io.apicurio.registry.serde.avro.AvroKafkaDeserializer;
import io.apicurio.registry.serde.avro.AvroKafkaSerializer;
import io.apicurio.registry.serde.jsonschema.JsonSchemaKafkaDeserializer;
import io.apicurio.registry.serde.jsonschema.JsonSchemaKafkaSerializer;
import io.apicurio.registry.serde.protobuf.ProtobufKafkaDeserializer;
import io.apicurio.registry.serde.protobuf.ProtobufKafkaSerializer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes one order to each topic with Apicurio's serializers, or prints the second record of each
 * with its deserializers. Arguments: write or read, the broker, the registry, and topics named
 * FORMAT-FORM.
 */
public final class Serdes {
  private static final String AVRO =
      """
      {"type":"record","name":"Order","namespace":"shop","fields":[
        {"name":"customer","type":{"type":"record","name":"Customer","fields":[{"name":"name","type":"string"}]}},
        {"name":"amount","type":"int"}]}
      """;
  private static final String PROTOBUF =
      """
      name: "order.proto" package: "shop" syntax: "proto3" dependency: "google/protobuf/timestamp.proto"
      message_type { name: "Customer" field { name: "name" number: 1 type: TYPE_STRING } }
      message_type { name: "Order"
        field { name: "customer" number: 1 type: TYPE_MESSAGE type_name: ".shop.Customer" }
        field { name: "amount" number: 2 type: TYPE_INT32 }
        field { name: "at" number: 3 type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp" } }
      """;

  public static void main(String[] args) throws Exception {
    for (String topic : List.of(args).subList(3, args.length)) {
      var settings = new HashMap<String, Object>();
      settings.put("bootstrap.servers", args[1]);
      settings.put("apicurio.registry.url", args[2]);
      settings.put("apicurio.registry.headers.enabled", !topic.endsWith("-prefix"));
      if (topic.endsWith("-content")) {
        settings.put("apicurio.registry.use-id", "contentId");
      }
      if (args[0].equals("write")) {
        write(topic, settings);
      } else {
        read(topic, settings);
      }
    }
    System.exit(0);
  }

  private static void write(String topic, Map<String, Object> settings) throws Exception {
    boolean json = topic.startsWith("json");
    settings.put(json ? "apicurio.registry.find-latest" : "apicurio.registry.auto-register", true);
    settings.put("key.serializer", StringSerializer.class);
    Object order;
    if (json) {
      settings.put("value.serializer", JsonSchemaKafkaSerializer.class);
      order = new HashMap<>(Map.of("customer", Map.of("name", "김하나"), "amount", 42));
    } else if (topic.startsWith("avro")) {
      settings.put("value.serializer", AvroKafkaSerializer.class);
      Schema schema = new Schema.Parser().parse(AVRO);
      var customer = new GenericRecordBuilder(schema.getField("customer").schema());
      order =
          new GenericRecordBuilder(schema)
              .set("customer", customer.set("name", "김하나").build())
              .set("amount", 42)
              .build();
    } else {
      settings.put("value.serializer", ProtobufKafkaSerializer.class);
      FileDescriptor file =
          FileDescriptor.buildFrom(
              TextFormat.parse(PROTOBUF, FileDescriptorProto.class),
              new FileDescriptor[] {TimestampProto.getDescriptor()});
      var message = DynamicMessage.newBuilder(file.findMessageTypeByName("Order"));
      TextFormat.merge("customer { name: '김하나' } amount: 42 at { seconds: 1769846400 }", message);
      order = message.build();
    }
    try (var producer = new KafkaProducer<String, Object>(settings)) {
      producer.send(new ProducerRecord<>(topic, order)).get();
    }
  }

  private static void read(String topic, Map<String, Object> settings) {
    if (topic.startsWith("protobuf")) {
      settings.put("apicurio.registry.deserializer.value.return-class", DynamicMessage.class);
    }
    settings.put("key.deserializer", StringDeserializer.class);
    settings.put(
        "value.deserializer",
        topic.startsWith("json")
            ? JsonSchemaKafkaDeserializer.class
            : topic.startsWith("avro")
                ? AvroKafkaDeserializer.class
                : ProtobufKafkaDeserializer.class);
    try (var consumer = new KafkaConsumer<String, Object>(settings)) {
      var partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, 1);
      Object value = consumer.poll(Duration.ofSeconds(30)).iterator().next().value();
      System.out.println(topic + " " + value.toString().replaceAll("[\\s\"]", ""));
    } catch (RuntimeException e) {
      System.out.println(topic + " " + e + " " + e.getCause());
    }
  }
}
