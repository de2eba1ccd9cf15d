package io.dure.broker.config;

import io.dure.broker.request.Handler;
import io.dure.broker.request.RecordChecks;
import io.dure.broker.request.RequestContext;
import io.dure.config.TopicKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Rejects a {@code record.rule} that does not compile, or names a field that the topic's schema
 * lacks. The controller cannot check this, because it does not know the schemas.
 */
public record RuleChecks(RecordChecks checks) {
  /** Wraps the handler of an API, which receives the remaining resources. */
  public <Q extends ApiMessage, R extends ApiMessage, E, X> Handler<Q, R> wrap(
      ConfigChangeApi<Q, R, E, X> api, Handler<Q, R> next) {
    return (request, context, reply) -> {
      Map<String, String> rules = new LinkedHashMap<>();
      for (E resource : api.resources(request)) {
        ConfigTypes.RequestedChange change = api.change(resource);
        change.alteration().stream()
            .filter(_ -> change.type() == ConfigTypes.TOPIC)
            .filter(_ -> may(context, AclOperation.ALTER_CONFIGS, change.name()))
            .flatMap(it -> it.changes().stream())
            .filter(it -> it.change() == Command.Change.SET)
            .filter(it -> it.key().equals(TopicKeys.RECORD_RULE.key()))
            .forEach(it -> rules.put(change.name(), it.value()));
      }
      check(
          rules,
          context,
          problems -> {
            api.resources(request)
                .removeIf(it ->
                    api.change(it).type() == ConfigTypes.TOPIC
                        && problems.containsKey(api.change(it).name()));
            next.handle(
                request,
                context,
                reply.onSend(sent -> {
                  problems.forEach((topic, problem) ->
                      api.results(sent)
                          .add(
                              api.result(
                                  ConfigTypes.TOPIC,
                                  topic,
                                  CommandResult.Result.rejected(
                                      WireError.INVALID_CONFIG, problem))));
                  reply.send(sent);
                }));
          });
    };
  }

  /** Like {@link #wrap}, for new topics. */
  public Handler<CreateTopicsRequestData, CreateTopicsResponseData> wrapCreation(
      Handler<CreateTopicsRequestData, CreateTopicsResponseData> next) {
    return (request, context, reply) -> {
      Map<String, String> rules = new LinkedHashMap<>();
      for (CreatableTopic topic : request.topics()) {
        var rule = topic.configs().find(TopicKeys.RECORD_RULE.key());
        if (rule != null
            && rule.value() != null
            && (context.access().allowsQuietlyOnCluster(AclOperation.CREATE)
                || may(context, AclOperation.CREATE, topic.name()))) {
          rules.put(topic.name(), rule.value());
        }
      }
      check(
          rules,
          context,
          problems -> {
            request.topics().removeIf(it -> problems.containsKey(it.name()));
            next.handle(
                request,
                context,
                reply.onSend(sent -> {
                  problems.forEach((topic, problem) ->
                      sent.topics()
                          .add(
                              new CreatableTopicResult()
                                  .setName(topic)
                                  .setErrorCode(WireError.INVALID_CONFIG.code())
                                  .setErrorMessage(problem)));
                  reply.send(sent);
                }));
          });
    };
  }

  private static boolean may(RequestContext context, AclOperation operation, String topic) {
    return context.access().allowsQuietly(operation, ResourceType.TOPIC, topic);
  }

  /** Checks one rule at a time, and passes the problems by topic to {@code done} on the loop. */
  private void check(
      Map<String, String> rules, RequestContext context, Consumer<Map<String, String>> done) {
    rules.values().removeIf(String::isBlank);
    check(rules.entrySet().iterator(), new LinkedHashMap<>(), context, done);
  }

  private void check(
      Iterator<Map.Entry<String, String>> rules,
      Map<String, String> problems,
      RequestContext context,
      Consumer<Map<String, String>> done) {
    if (!rules.hasNext()) {
      done.accept(problems);
      return;
    }
    Map.Entry<String, String> rule = rules.next();
    String topic = rule.getKey();
    boolean maySeeSchema = may(context, AclOperation.DESCRIBE, topic);
    checks
        .provider()
        .checkRule(
            topic,
            rule.getValue(),
            maySeeSchema,
            problem ->
                context
                    .loop()
                    .execute(() -> {
                      problem.ifPresent(
                          it -> problems.put(topic, "Invalid record.rule: " + it + "."));
                      check(rules, problems, context, done);
                    }));
  }
}
