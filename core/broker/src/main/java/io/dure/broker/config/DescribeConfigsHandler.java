package io.dure.broker.config;

import io.dure.broker.request.BrokerConfig;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Loggers;
import io.dure.broker.request.MetadataLag;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.controller.state.TopicNames;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.ConfigsImage;
import io.dure.metadata.NodeRoles;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.VotingSet;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;

/**
 * DescribeConfigs (API key 32): returns the settings of a resource, each with its value, its
 * source, and the values that it overrides.
 */
public final class DescribeConfigsHandler
    implements Handler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
  private static final byte LOGGER_SOURCE = 6;
  private static final byte CLIENT_METRICS_SOURCE = 7;
  private static final byte GROUP_SOURCE = 8;
  private static final byte TEXT = 2;
  private static final String REPLICATION_FACTOR = "default.replication.factor";

  /** Kafka's config type for settings whose value is never returned. */
  private static final byte PASSWORD = 9;

  private final Cluster cluster;
  private final Map<String, String> staticDefaults;
  private final Map<String, BrokerConfig> nodeConfigs = new TreeMap<>();
  private final Loggers loggers;

  /**
   * @param staticDefaults the topic defaults from this node's static configuration, keyed by broker
   *     setting name
   * @param nodeConfigs all settings of the node
   */
  public DescribeConfigsHandler(
      Cluster cluster,
      Map<String, String> staticDefaults,
      List<BrokerConfig> nodeConfigs,
      Loggers loggers) {
    this.cluster = cluster;
    this.staticDefaults = Map.copyOf(staticDefaults);
    this.loggers = loggers;
    nodeConfigs.forEach(config -> this.nodeConfigs.put(config.name(), config));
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
        () -> reply.send(describe(request, denied)));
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
   * Returns true if the image contains all requested topics. Unauthorized topics are ignored so
   * that the response time does not reveal whether they exist.
   */
  private static boolean hasTopics(
      ClusterImage image,
      DescribeConfigsRequestData request,
      Map<DescribeConfigsResource, Denial> denied) {
    return request.resources().stream()
        .filter(each -> each.resourceType() == ConfigTypes.TOPIC && !denied.containsKey(each))
        .map(DescribeConfigsResource::resourceName)
        .noneMatch(name -> TopicNames.isValid(name) && image.topic(name).isEmpty());
  }

  private DescribeConfigsResponseData describe(
      DescribeConfigsRequestData request, Map<DescribeConfigsResource, Denial> denied) {
    var response = new DescribeConfigsResponseData();
    for (DescribeConfigsResource resource : request.resources()) {
      Denial denial = denied.get(resource);
      response
          .results()
          .add(
              denial == null
                  ? describe(resource, request)
                  : rejected(resource, denial.error(), denial.text()));
    }
    return response;
  }

  private DescribeConfigsResult describe(
      DescribeConfigsResource resource, DescribeConfigsRequestData request) {
    return switch (resource.resourceType()) {
      case ConfigTypes.TOPIC -> describeTopic(resource, request);
      case ConfigTypes.BROKER -> describeBroker(resource, request);
      case ConfigTypes.BROKER_LOGGER -> describeLoggers(resource, request);
      case ConfigTypes.CLIENT_METRICS ->
          describeNamed(
              resource,
              request,
              ConfigResource.Kind.CLIENT_METRICS,
              Scope.CLIENT_METRICS,
              CLIENT_METRICS_SOURCE);
      case ConfigTypes.GROUP ->
          describeNamed(resource, request, ConfigResource.Kind.GROUP, Scope.GROUP, GROUP_SOURCE);
      default ->
          rejected(
              resource,
              WireError.INVALID_REQUEST,
              "Unsupported resource type: " + resource.resourceType());
    };
  }

  private DescribeConfigsResult describeTopic(
      DescribeConfigsResource resource, DescribeConfigsRequestData request) {
    String name = resource.resourceName();
    if (!TopicNames.isValid(name)) {
      return rejected(
          resource, WireError.INVALID_TOPIC_EXCEPTION, "Topic name is invalid: " + name);
    }
    boolean current = cluster.isCurrent(); // read first, so that the image is at least as recent
    Optional<TopicImage> topic = cluster.image().topic(name);
    if (topic.isEmpty() && !current) {
      return rejected(
          resource,
          WireError.LEADER_NOT_AVAILABLE,
          "This broker cannot currently determine whether the topic '" + name + "' exists.");
    }
    if (topic.isEmpty()) {
      return rejected(
          resource,
          WireError.UNKNOWN_TOPIC_OR_PARTITION,
          "The topic '" + name + "' does not exist.");
    }
    var effective =
        TopicSettings.effective(topic.get(), cluster.image(), cluster.self(), staticDefaults);
    int replicas = topic.get().replicationFactor();
    DescribeConfigsResult result = resultFor(resource);
    for (Setting<?> key : effective.visibleSettings()) {
      if (isRequested(resource, key.key())) {
        List<DescribeConfigsSynonym> layers = new ArrayList<>();
        for (TopicSettings.Layer layer : effective.describedLayers(key, replicas)) {
          layers.add(synonym(layer.key(), key.normalize(layer.value()), layer.source().code()));
        }
        DescribeConfigsResourceResult config =
            describe(key.key(), layers, key.type().code().id(), key.text(), false, request);
        if (request.includeSynonyms() && key.synonym().isEmpty()) {
          config.setSynonyms(withoutDefault(layers));
        }
        result.configs().add(config);
      }
    }
    return result;
  }

  /**
   * Returns the layers without the default, which Kafka lists as a synonym only if a broker setting
   * provides it.
   */
  private static List<DescribeConfigsSynonym> withoutDefault(List<DescribeConfigsSynonym> layers) {
    return layers.subList(0, layers.size() - 1);
  }

  private DescribeConfigsResult describeBroker(
      DescribeConfigsResource resource, DescribeConfigsRequestData request) {
    String name = resource.resourceName();
    ConfigsImage configs = cluster.image().configs();
    if (name.isEmpty()) {
      return describeAllBrokers(resource, request, configs.ofAllBrokers());
    }
    String self = Integer.toString(cluster.self().value());
    if (!name.equals(self)) {
      return rejected(
          resource,
          WireError.INVALID_REQUEST,
          "Unexpected broker id, expected %s or empty string, but received %s"
              .formatted(self, name));
    }
    DescribeConfigsResult result = resultFor(resource);
    var keys = new TreeMap<String, Byte>();
    Settings.of(Scope.BROKER).forEach(key -> keys.put(key.key(), key.type().code().id()));
    Stream.concat(stored(configs.ofAllBrokers()), stored(configs.ofBroker(cluster.self())))
        .forEach(key -> keys.put(key.key(), key.type().code().id()));
    nodeConfigs.values().forEach(config -> keys.putIfAbsent(config.name(), config.type()));
    keys.forEach((key, type) -> {
      // If the client requests documentation, unset settings are included as well.
      boolean included =
          request.includeDocumentation()
              || Settings.find(Scope.BROKER, key)
                  .filter(each -> each.is(Setting.Trait.DESCRIBED_IF_SET))
                  .isEmpty()
              || !setOnBroker(key, configs).isEmpty();
      if (included && isRequested(resource, key)) {
        List<DescribeConfigsSynonym> layers = brokerLayers(key, configs);
        boolean readOnly = Settings.find(Scope.BROKER, key).isEmpty();
        result.configs().add(describe(key, layers, type, documentation(key), readOnly, request));
      }
    });
    for (var derived : new DerivedConfigs(cluster, key -> brokerLayers(key, configs)).all()) {
      if (isRequested(resource, derived.name())) {
        var source =
            derived.isDefault() ? TopicSettings.Source.DEFAULT : TopicSettings.Source.STARTED;
        var layers = List.of(synonym(derived.name(), derived.value(), source.code()));
        result
            .configs()
            .add(
                describe(
                    derived.name(),
                    layers,
                    derived.type(),
                    derived.documentation(),
                    true,
                    request));
      }
    }
    return result;
  }

  private List<DescribeConfigsSynonym> brokerLayers(String key, ConfigsImage configs) {
    List<DescribeConfigsSynonym> layers = setOnBroker(key, configs);
    BrokerConfig config = nodeConfigs.get(key);
    String defaultValue =
        Settings.find(Scope.BROKER, key)
            .or(() -> Settings.find(Scope.NODE, key).filter(_ -> config == null))
            .map(Setting::defaultValue)
            .orElseGet(() -> config != null && config.isDefault() ? config.value() : "");
    if (!defaultValue.isEmpty() || layers.isEmpty()) {
      layers.add(synonym(key, defaultValue, TopicSettings.Source.DEFAULT.code()));
    }
    if (key.equals(REPLICATION_FACTOR)) {
      // Clients create topics with this value, so cap it as for a topic created without a
      // replication factor.
      int brokers = Math.max(1, NodeRoles.replicaHosts(cluster.image()).size());
      DescribeConfigsSynonym effective = layers.getFirst();
      effective.setValue("" + Math.min(Integer.parseInt(effective.value().strip()), brokers));
    }
    if (key.equals(TopicKeys.MIN_INSYNC_REPLICAS.key())) {
      // The default is that of a new topic that has the default replication factor.
      int replicas = Integer.parseInt(brokerLayers(REPLICATION_FACTOR, configs).getFirst().value());
      layers.getLast().setValue(Integer.toString(VotingSet.quorumOf(replicas, 1)));
    }
    return layers;
  }

  /** Returns the values configured for this broker, in order of precedence. */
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
    BrokerConfig config = nodeConfigs.get(key);
    if (config != null && !config.isDefault()) {
      layers.add(synonym(key, config.value(), TopicSettings.Source.STARTED.code()));
    } else if (staticDefaults.containsKey(key)) {
      layers.add(synonym(key, staticDefaults.get(key), TopicSettings.Source.STARTED.code()));
    }
    return layers;
  }

  private String documentation(String key) {
    BrokerConfig config = nodeConfigs.get(key);
    return config != null
        ? config.documentation()
        : Settings.find(Scope.BROKER, key).map(Setting::text).orElse("");
  }

  /** Describes the cluster-wide broker settings that have been set. */
  private DescribeConfigsResult describeAllBrokers(
      DescribeConfigsResource resource,
      DescribeConfigsRequestData request,
      Map<String, String> set) {
    DescribeConfigsResult result = resultFor(resource);
    for (Setting<?> key : stored(set).toList()) {
      String value = set.get(key.key());
      if (value != null && isRequested(resource, key.key())) {
        byte source = TopicSettings.Source.ALL_BROKERS.code();
        result
            .configs()
            .add(
                describe(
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

  /** Returns the broker settings that have a value, including those for one listener. */
  private static Stream<Setting<?>> stored(Map<String, String> values) {
    return values.keySet().stream()
        .sorted()
        .flatMap(key -> Settings.find(Scope.BROKER, key).stream());
  }

  private DescribeConfigsResult describeLoggers(
      DescribeConfigsResource resource, DescribeConfigsRequestData request) {
    String self = Integer.toString(cluster.self().value());
    if (!resource.resourceName().equals(self)) {
      return rejected(
          resource,
          WireError.INVALID_REQUEST,
          resource.resourceName().isEmpty()
              ? "Broker id must not be empty"
              : "Unexpected broker id, expected %s but received %s"
                  .formatted(self, resource.resourceName()));
    }
    DescribeConfigsResult result = resultFor(resource);
    new TreeMap<>(loggers.levels())
        .forEach((name, level) -> {
          if (isRequested(resource, name)) {
            result
                .configs()
                .add(
                    describe(
                        name,
                        List.of(synonym(name, level, LOGGER_SOURCE)),
                        TEXT,
                        "The log level of this logger.",
                        false,
                        request));
          }
        });
    return result;
  }

  /**
   * Describes a group or a client metrics subscription. Settings are returned even if the resource
   * does not exist.
   */
  private DescribeConfigsResult describeNamed(
      DescribeConfigsResource resource,
      DescribeConfigsRequestData request,
      ConfigResource.Kind kind,
      Scope scope,
      byte source) {
    if (resource.resourceName().isEmpty()) {
      return rejected(
          resource,
          WireError.INVALID_REQUEST,
          kind == ConfigResource.Kind.GROUP
              ? "Group name must not be empty"
              : "Client metrics subscription name must not be empty");
    }
    Map<String, String> own =
        cluster.image().configs().of(new ConfigResource(kind, resource.resourceName()));
    DescribeConfigsResult result = resultFor(resource);
    for (Setting<?> key : withInternal(scope, own)) {
      if (isRequested(resource, key.key())) {
        List<DescribeConfigsSynonym> layers = new ArrayList<>();
        String value = own.get(key.key());
        if (value != null) {
          layers.add(synonym(key.key(), key.normalize(value), source));
        }
        String brokerKey = key.synonym().map(Setting::key).orElse(key.key());
        layers.addAll(setOnBroker(brokerKey, cluster.image().configs()));
        // A broker raises some defaults to its configured minimums.
        BrokerConfig atStartup = nodeConfigs.get(brokerKey);
        String standard =
            atStartup != null && atStartup.isDefault() ? atStartup.value() : key.defaultValue();
        layers.add(synonym(brokerKey, standard, TopicSettings.Source.DEFAULT.code()));
        DescribeConfigsResourceResult config =
            describe(key.key(), layers, key.type().code().id(), key.text(), false, request);
        if (request.includeSynonyms() && key.synonym().isEmpty() && scope != Scope.GROUP) {
          config.setSynonyms(withoutDefault(layers));
        }
        result.configs().add(config);
      }
    }
    return result;
  }

  /** Returns the documented settings of the scope, and the internal settings that are set. */
  private static List<Setting<?>> withInternal(Scope scope, Map<String, String> own) {
    List<Setting<?>> settings = new ArrayList<>(Settings.of(scope));
    for (String key : own.keySet()) {
      Settings.find(scope, key)
          .filter(it -> it.is(Setting.Trait.INTERNAL))
          .ifPresent(settings::add);
    }
    return settings;
  }

  private static DescribeConfigsResourceResult describe(
      String name,
      List<DescribeConfigsSynonym> layers,
      byte type,
      String documentation,
      boolean readOnly,
      DescribeConfigsRequestData request) {
    var config =
        new DescribeConfigsResourceResult()
            .setName(name)
            .setValue(layers.getFirst().value())
            .setReadOnly(readOnly)
            .setConfigSource(layers.getFirst().source())
            .setConfigType(type);
    config.setDocumentation(request.includeDocumentation() ? documentation : null);
    if (type == PASSWORD) {
      layers.forEach(layer -> layer.setValue(null));
      config.setIsSensitive(true).setValue(null);
    }
    if (request.includeSynonyms()) {
      config.setSynonyms(layers);
    }
    return config;
  }

  /**
   * Returns true if the request includes this setting. A null or empty key list selects all
   * settings.
   */
  private static boolean isRequested(DescribeConfigsResource resource, String name) {
    List<String> keys = resource.configurationKeys();
    return keys == null || keys.isEmpty() || keys.contains(name);
  }

  private static DescribeConfigsSynonym synonym(String name, String value, byte source) {
    return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source);
  }

  private static DescribeConfigsResult resultFor(DescribeConfigsResource resource) {
    return new DescribeConfigsResult()
        .setResourceType(resource.resourceType())
        .setResourceName(resource.resourceName());
  }

  private static DescribeConfigsResult rejected(
      DescribeConfigsResource resource, WireError error, String reason) {
    return resultFor(resource)
        .setErrorCode(error.code())
        .setErrorMessage(reason.isEmpty() ? null : reason);
  }
}
