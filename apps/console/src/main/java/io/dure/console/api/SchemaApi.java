package io.dure.console.api;

import io.dure.admin.PendingSchemas;
import io.dure.admin.RegistryClient;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.ClusterReader;
import io.dure.operations.NodeView;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistrySchema;
import io.dure.rpc.RegistrySchema.Reference;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Serves and adds the schemas of the built-in registry, which applies the user's permissions. */
record SchemaApi(NodeView nodeView, ClusterReader reader) {
  private static final int MAX_SUBJECTS = 20;
  private static final int MAX_VERSIONS = 1_000;

  /** What serializers append to a topic's name and a hyphen: the part, or a record's full name. */
  private static final Pattern SUFFIX = Pattern.compile("key|value|\\w+\\.[\\w.]+");

  /** A subject with its newest versions, in descending order. */
  private record Subject(String subject, String compatibility, List<Integer> versions) {}

  private record Subjects(List<Subject> subjects, boolean truncated) {}

  private record Version(
      int version, int id, String format, List<Reference> references, String schema) {}

  /**
   * @param existing the version that equals the schema
   */
  private record Check(String compatibility, List<String> problems, Optional<Integer> existing) {}

  private record Added(int version, int id, boolean created) {}

  Response ofTopic(Query query) {
    String prefix = TopicApi.topic(nodeView, query).name() + "-";
    return respond(registry -> {
      List<String> names =
          registry
              .subjects(prefix, false)
              .map(Entry::subject)
              .filter(name -> SUFFIX.matcher(name.substring(prefix.length())).matches())
              .limit(MAX_SUBJECTS + 1)
              .toList();
      return new Subjects(
          names.stream().limit(MAX_SUBJECTS).map(name -> subject(registry, name)).toList(),
          names.size() > MAX_SUBJECTS);
    });
  }

  private static Subject subject(RegistryClient registry, String name) {
    return new Subject(
        name,
        registry.level(name),
        registry.versions(name).reversed().stream().limit(MAX_VERSIONS).toList());
  }

  Response version(Query query) {
    String subject = query.required("subject");
    int version = (int) query.requiredNumber("version", Integer.MAX_VALUE);
    return respond(registry -> {
      Entry it =
          registry
              .version(subject, version)
              .orElseThrow(() -> new Rejected(404, subject + " has no version " + version));
      return new Version(
          it.version(), it.id(), it.schema().type(), it.schema().references(), it.schema().text());
    });
  }

  /**
   * Checks a new version of a subject as {@code dure schema check} does, or registers it. The
   * version keeps the references of the latest one.
   */
  static Response register(Query query, ClusterClient client, boolean isDryRun) {
    query.requireOnly("subject", "format", "schema");
    String subject = query.required("subject");
    String format = query.required("format");
    String text = query.required("schema");
    RegistryClient registry = client.registry();
    try {
      List<Reference> references =
          registry
              .latest(subject)
              .filter(it -> it.schema().type().equals(format))
              .map(it -> it.schema().references())
              .orElse(List.of());
      var schema = new RegistrySchema(format, text, references);
      Optional<Integer> existing = registry.equalVersion(subject, schema).map(Entry::version);
      List<String> problems =
          existing.isPresent() ? List.of() : PendingSchemas.check(registry, subject, schema);
      if (isDryRun) {
        return Response.of(new Check(registry.level(subject), problems, existing));
      } else if (!problems.isEmpty()) {
        throw new Rejected(String.join(" ", problems));
      }
      var request = new RegistryRequest.RegisterSchema(subject, schema);
      return switch (client.send(request, ClusterClient.RESPONSE_TIMEOUT_MS)) {
        case RegistryResponse.Registered(Entry entry, boolean isNew) ->
            Response.of(new Added(entry.version(), entry.id(), isNew));
        case RegistryResponse.Failure failure -> throw new Rejected(failure.message());
        default -> throw new IllegalStateException("a registration has another response");
      };
    } catch (RegistryClient.Failed e) {
      return Response.rejected(409, String.valueOf(e.getMessage()));
    }
  }

  private Response respond(Function<RegistryClient, Record> read) {
    try {
      return Response.of(read.apply(reader.registry()));
    } catch (RegistryClient.Failed e) {
      return Response.rejected(409, String.valueOf(e.getMessage()));
    }
  }
}
