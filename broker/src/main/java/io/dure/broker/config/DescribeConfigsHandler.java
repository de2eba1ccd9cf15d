package io.dure.broker.config;

import io.dure.broker.request.Access;
import io.dure.broker.request.BrokerConfig;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Loggers;
import io.dure.broker.request.MetadataLag;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicNames;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.ConfigsImage;
import io.dure.metadata.NodeRoles;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;

/**
 * DescribeConfigs (API key 32): the settings of a resource, each with its value, its source, and
 * the values that would apply without it.
 */
public final class DescribeConfigsHandler
    implements Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
  private static final byte OF_LOGGER = 6;
  private static final byte OF_CLIENT_METRICS = 7;
  private static final byte OF_GROUP = 8;
  private static final byte TEXT = 2;
  private static final String REPLICATION_FACTOR = "default.replication.factor";

  /** Kafka's type of settings whose value is never returned. */
  private static final byte PASSWORD = 9;

  private final Cluster cluster;
  private final Map<String, String> started;
  private final Map<String, BrokerConfig> ofNode = new TreeMap<>();
  private final Loggers loggers;

  /**
   * @param started defaults for topic settings that this node was started with, by the broker's key
   * @param ofNode all settings of the node
   */
  public DescribeConfigsHandler(
      Cluster cluster, Map<String, String> started, List<BrokerConfig> ofNode, Loggers loggers) {
    this.cluster = cluster;
    this.started = Map.copyOf(started);
    this.loggers = loggers;
    ofNode.forEach(config -> this.ofNode.put(config.name(), config));
  }

  @Override
  public void handle(
      DescribeConfigsRequestData request,
      RequestContext context,
      Reply<DescribeConfigsResponseData> reply) {
    Map<DescribeConfigsResource, Denial> denied = denied(request, context.access());
    MetadataLag.await(
        cluster,
        context.loop(),
        image -> hasTopics(image, request, denied),
        () -> reply.send(described(request, denied)));
  }

  private static Map<DescribeConfigsResource, Denial> denied(
      DescribeConfigsRequestData request, Access access) {
    Map<DescribeConfigsResource, Denial> denied = new HashMap<>();
    for (DescribeConfigsResource each : request.resources()) {
      ConfigTypes.denial(
              access, AclOperation.DESCRIBE_CONFIGS, each.resourceType(), each.resourceName())
          .ifPresent(denial -> denied.put(each, denial));
    }
    return denied;
  }

  /**
   * True if the image has all topics, except those that the client may not see: how long it waits
   * must not tell whether they exist.
   */
  private static boolean hasTopics(
      ClusterImage image,
      DescribeConfigsRequestData request,
      Map<DescribeConfigsResource, Denial> denied) {
    return request.resources().stream()
        .filter(each -> each.resourceType() == ConfigTypes.TOPIC && !denied.containsKey(each))
        .map(DescribeConfigsResource::resourceName)
        .noneMatch(name -> TopicNames.valid(name) && image.topic(name).isEmpty());
  }

  private DescribeConfigsResponseData described(
      DescribeConfigsRequestData request, Map<DescribeConfigsResource, Denial> denied) {
    var response = new DescribeConfigsResponseData();
    for (DescribeConfigsResource resource : request.resources()) {
      Denial denial = denied.get(resource);
      response
          .results()
          .add(
              denial == null
                  ? described(resource, request)
                  : refused(resource, denial.error(), denial.text()));
    }
    return response;
  }

  private DescribeConfigsResult described(
      DescribeConfigsResource resource, DescribeConfigsRequestData request) {
    return switch (resource.resourceType()) {
      case ConfigTypes.TOPIC -> ofTopic(resource, request);
      case ConfigTypes.BROKER -> ofBroker(resource, request);
      case ConfigTypes.BROKER_LOGGER -> ofLoggers(resource, request);
      case ConfigTypes.CLIENT_METRICS ->
          ofNamed(
              resource,
              request,
              ConfigResource.Kind.CLIENT_METRICS,
              Settings.of(Scope.CLIENT_METRICS),
              OF_CLIENT_METRICS);
      case ConfigTypes.GROUP ->
          ofNamed(resource, request, ConfigResource.Kind.GROUP, Settings.of(Scope.GROUP), OF_GROUP);
      default ->
          refused(
              resource,
              WireError.INVALID_REQUEST,
              "Unsupported resource type: " + resource.resourceType());
    };
  }

  private DescribeConfigsResult ofTopic(
      DescribeConfigsResource resource, DescribeConfigsRequestData request) {
    String name = resource.resourceName();
    if (!TopicNames.valid(name)) {
      return refused(resource, WireError.INVALID_TOPIC_EXCEPTION, "Topic name is invalid: " + name);
    }
    boolean current = cluster.isCurrent(); // read before the image, which is then at least as new
    Optional<TopicImage> topic = cluster.image().topic(name);
    if (topic.isEmpty() && !current) {
      return refused(
          resource,
          WireError.LEADER_NOT_AVAILABLE,
          "This broker does not know at present whether the topic '" + name + "' exists.");
    }
    if (topic.isEmpty()) {
      return refused(
          resource,
          WireError.UNKNOWN_TOPIC_OR_PARTITION,
          "The topic '" + name + "' does not exist.");
    }
    var inForce = TopicSettings.inForce(topic.get(), cluster.image(), cluster.self(), started);
    DescribeConfigsResult result = found(resource);
    for (Setting<?> key : inForce.shown()) {
      if (isWanted(resource, key.key())) {
        List<DescribeConfigsSynonym> layers = new ArrayList<>();
        for (TopicSettings.Layer layer : inForce.layers(key)) {
          layers.add(synonym(layer.key(), key.normalize(layer.value()), layer.source().code()));
        }
        DescribeConfigsResourceResult described =
            described(key.key(), layers, key.type().code().id(), key.text(), false, request);
        if (request.includeSynonyms() && key.synonym().isEmpty()) {
          described.setSynonyms(withoutDefault(layers));
        }
        result.configs().add(described);
      }
    }
    return result;
  }

  /**
   * The layers without the default, which Kafka lists as a synonym only if a broker setting
   * provides it.
   */
  private static List<DescribeConfigsSynonym> withoutDefault(List<DescribeConfigsSynonym> layers) {
    return layers.subList(0, layers.size() - 1);
  }

  private DescribeConfigsResult ofBroker(
      DescribeConfigsResource resource, DescribeConfigsRequestData request) {
    String name = resource.resourceName();
    ConfigsImage configs = cluster.image().configs();
    if (name.isEmpty()) {
      return ofAllBrokers(resource, request, configs.ofAllBrokers());
    }
    String self = Integer.toString(cluster.self().value());
    if (!name.equals(self)) {
      return refused(
          resource,
          WireError.INVALID_REQUEST,
          "Unexpected broker id, expected %s or empty string, but received %s"
              .formatted(self, name));
    }
    DescribeConfigsResult result = found(resource);
    var keys = new TreeMap<String, Byte>();
    Settings.of(Scope.BROKER).forEach(key -> keys.put(key.key(), key.type().code().id()));
    ofNode.values().forEach(config -> keys.putIfAbsent(config.name(), config.type()));
    keys.forEach((key, type) -> {
      // A client that requests documentation also gets the settings that are not set.
      boolean told =
          request.includeDocumentation()
              || Settings.find(Scope.BROKER, key)
                  .filter(each -> each.is(Setting.Trait.DESCRIBED_IF_SET))
                  .isEmpty()
              || !setOnBroker(key, configs).isEmpty();
      if (told && isWanted(resource, key)) {
        List<DescribeConfigsSynonym> layers = brokerLayers(key, configs);
        boolean readOnly = Settings.find(Scope.BROKER, key).isEmpty();
        result.configs().add(described(key, layers, type, documentation(key), readOnly, request));
      }
    });
    return result;
  }

  private List<DescribeConfigsSynonym> brokerLayers(String key, ConfigsImage configs) {
    List<DescribeConfigsSynonym> layers = setOnBroker(key, configs);
    BrokerConfig config = ofNode.get(key);
    String otherwise =
        Settings.find(Scope.BROKER, key)
            .map(Setting::defaultValue)
            .orElseGet(() -> config != null && config.isDefault() ? config.value() : "");
    if (!otherwise.isEmpty() || layers.isEmpty()) {
      layers.add(synonym(key, otherwise, TopicSettings.Source.DEFAULT.code()));
    }
    if (key.equals(REPLICATION_FACTOR)) {
      // Clients create topics with this value, so it is limited as for a topic without a factor.
      int brokers = Math.max(1, NodeRoles.replicaHosts(cluster.image()).size());
      DescribeConfigsSynonym effective = layers.getFirst();
      effective.setValue("" + Math.min(Integer.parseInt(effective.value().strip()), brokers));
    }
    return layers;
  }

  /** The values configured for this broker, in order of precedence. */
  private List<DescribeConfigsSynonym> setOnBroker(String key, ConfigsImage configs) {
    List<DescribeConfigsSynonym> layers = new ArrayList<>();
    String own = configs.ofBroker(cluster.self()).get(key);
    if (own != null) {
      layers.add(synonym(key, own, TopicSettings.Source.BROKER.code()));
    }
    String all = configs.ofAllBrokers().get(key);
    if (all != null) {
      layers.add(synonym(key, all, TopicSettings.Source.ALL_BROKERS.code()));
    }
    BrokerConfig config = ofNode.get(key);
    if (config != null && !config.isDefault()) {
      layers.add(synonym(key, config.value(), TopicSettings.Source.STARTED.code()));
    } else if (started.containsKey(key)) {
      layers.add(synonym(key, started.get(key), TopicSettings.Source.STARTED.code()));
    }
    return layers;
  }

  private String documentation(String key) {
    BrokerConfig config = ofNode.get(key);
    return config != null
        ? config.documentation()
        : Settings.find(Scope.BROKER, key).map(Setting::text).orElse("");
  }

  /** Describes the cluster-wide broker settings; only those that are set. */
  private DescribeConfigsResult ofAllBrokers(
      DescribeConfigsResource resource,
      DescribeConfigsRequestData request,
      Map<String, String> set) {
    DescribeConfigsResult result = found(resource);
    for (Setting<?> key : Settings.of(Scope.BROKER)) {
      String value = set.get(key.key());
      if (value != null && isWanted(resource, key.key())) {
        byte source = TopicSettings.Source.ALL_BROKERS.code();
        result
            .configs()
            .add(
                described(
                    key.key(),
                    List.of(synonym(key.key(), value, source)),
                    key.type().code().id(),
                    key.text(),
                    false,
                    request));
      }
    }
    return result;
  }

  private DescribeConfigsResult ofLoggers(
      DescribeConfigsResource resource, DescribeConfigsRequestData request) {
    String self = Integer.toString(cluster.self().value());
    if (!resource.resourceName().equals(self)) {
      return refused(
          resource,
          WireError.INVALID_REQUEST,
          resource.resourceName().isEmpty()
              ? "Broker id must not be empty"
              : "Unexpected broker id, expected %s but received %s"
                  .formatted(self, resource.resourceName()));
    }
    DescribeConfigsResult result = found(resource);
    new TreeMap<>(loggers.levels())
        .forEach((name, level) -> {
          if (isWanted(resource, name)) {
            result
                .configs()
                .add(
                    described(
                        name,
                        List.of(synonym(name, level, OF_LOGGER)),
                        TEXT,
                        "Level of this logger.",
                        false,
                        request));
          }
        });
    return result;
  }

  /**
   * Describes a group or a client metrics subscription. Either has settings whether or not it
   * exists.
   */
  private DescribeConfigsResult ofNamed(
      DescribeConfigsResource resource,
      DescribeConfigsRequestData request,
      ConfigResource.Kind kind,
      Collection<Setting<?>> keys,
      byte source) {
    if (resource.resourceName().isEmpty()) {
      return refused(
          resource,
          WireError.INVALID_REQUEST,
          kind == ConfigResource.Kind.GROUP
              ? "Group name must not be empty"
              : "Client metrics subscription name must not be empty");
    }
    Map<String, String> own =
        cluster.image().configs().of(new ConfigResource(kind, resource.resourceName()));
    DescribeConfigsResult result = found(resource);
    for (Setting<?> key : keys) {
      if (isWanted(resource, key.key())) {
        List<DescribeConfigsSynonym> layers = new ArrayList<>();
        String value = own.get(key.key());
        if (value != null) {
          layers.add(synonym(key.key(), key.normalize(value), source));
        }
        String ofAll = key.synonym().map(Setting::key).orElse(key.key());
        layers.addAll(setOnBroker(ofAll, cluster.image().configs()));
        layers.add(synonym(ofAll, key.defaultValue(), TopicSettings.Source.DEFAULT.code()));
        DescribeConfigsResourceResult described =
            described(key.key(), layers, key.type().code().id(), key.text(), false, request);
        if (request.includeSynonyms() && key.synonym().isEmpty()) {
          described.setSynonyms(withoutDefault(layers));
        }
        result.configs().add(described);
      }
    }
    return result;
  }

  private static DescribeConfigsResourceResult described(
      String name,
      List<DescribeConfigsSynonym> layers,
      byte type,
      String documentation,
      boolean readOnly,
      DescribeConfigsRequestData request) {
    var described =
        new DescribeConfigsResourceResult()
            .setName(name)
            .setValue(layers.getFirst().value())
            .setReadOnly(readOnly)
            .setConfigSource(layers.getFirst().source())
            .setConfigType(type);
    described.setDocumentation(request.includeDocumentation() ? documentation : null);
    if (type == PASSWORD) {
      layers.forEach(layer -> layer.setValue(null));
      described.setIsSensitive(true).setValue(null);
    }
    if (request.includeSynonyms()) {
      described.setSynonyms(layers);
    }
    return described;
  }

  /** True if the request asks for this setting. A null or empty list of keys asks for all. */
  private static boolean isWanted(DescribeConfigsResource resource, String name) {
    List<String> keys = resource.configurationKeys();
    return keys == null || keys.isEmpty() || keys.contains(name);
  }

  private static DescribeConfigsSynonym synonym(String name, String value, byte source) {
    return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source);
  }

  private static DescribeConfigsResult found(DescribeConfigsResource resource) {
    return new DescribeConfigsResult()
        .setResourceType(resource.resourceType())
        .setResourceName(resource.resourceName());
  }

  private static DescribeConfigsResult refused(
      DescribeConfigsResource resource, WireError error, String reason) {
    return found(resource)
        .setErrorCode(error.code())
        .setErrorMessage(reason.isEmpty() ? null : reason);
  }
}
