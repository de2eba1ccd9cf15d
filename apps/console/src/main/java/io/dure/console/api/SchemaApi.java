package io.dure.console.api;

import io.dure.admin.RegistryClient;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.ClusterReader;
import io.dure.operations.NodeView;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistrySchema.Reference;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Serves the schemas of the built-in registry, which applies the user's permissions. */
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

  private Response respond(Function<RegistryClient, Record> read) {
    try {
      return Response.of(read.apply(reader.registry()));
    } catch (RegistryClient.Failed e) {
      return Response.rejected(409, String.valueOf(e.getMessage()));
    }
  }
}
