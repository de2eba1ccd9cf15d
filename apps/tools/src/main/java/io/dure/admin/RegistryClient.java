package io.dure.admin;

import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryQuery.Detail;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryRequest.AlterRegistryConfig;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Config;
import io.dure.rpc.RegistryResponse.Entry;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.rpc.RegistryResponse.Page;
import io.dure.rpc.RegistryResponse.Registered;
import io.dure.rpc.RegistrySchema;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The client of the built-in schema registry. All methods block, throw {@link Failed} for an error
 * of the registry, and pass on the exceptions of the sender. Thread-safe if the sender is.
 *
 * @param sender sends a request to any broker, as the user whose permissions apply
 */
public record RegistryClient(Function<RegistryRequest<RegistryResponse>, RegistryResponse> sender) {
  /** An error of the registry, with a message for the user. */
  public static final class Failed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** One of the codes in {@link Failure}. */
    public final int code;

    Failed(Failure failure) {
      super(failure.message());
      code = failure.code();
    }
  }

  /** Returns the latest version of each subject, without its text. Pages are read on demand. */
  public Stream<Entry> subjects(String prefix, boolean deleted) {
    return list(
        new RegistryQuery.ListSchemas(prefix, true, deleted, Detail.NONE, Optional.empty()));
  }

  /** Returns the entries of all pages of a list, which are read on demand. */
  public Stream<Entry> list(RegistryQuery.ListSchemas query) {
    return Stream.iterate(
            Optional.of(read(query, Page.class)),
            Optional::isPresent,
            page -> page.flatMap(Page::next).map(next -> read(query.after(next), Page.class)))
        .flatMap(page -> page.orElseThrow().entries().stream());
  }

  /** Returns the live versions of a subject in ascending order; none if it does not exist. */
  public List<Integer> versions(String subject) {
    return find(new RegistryQuery.ListVersions(subject, false), RegistryResponse.Numbers.class)
        .map(RegistryResponse.Numbers::values)
        .orElse(List.of());
  }

  public Optional<Entry> latest(String subject) {
    return version(subject, RegistryRequest.LATEST);
  }

  public Optional<Entry> version(String subject, int version) {
    return find(new RegistryQuery.GetVersion(subject, version, false, false), Entry.class);
  }

  /** Returns the live version that equals a schema, which a registration would not add again. */
  public Optional<Entry> equalVersion(String subject, RegistrySchema schema) {
    return find(new RegistryQuery.FindSchema(subject, schema, false, false, false), Entry.class);
  }

  /** Returns why a registration would reject the schema as incompatible; empty if it would not. */
  public List<String> check(String subject, RegistrySchema schema) {
    var query = new RegistryQuery.TestSchema(subject, Optional.empty(), schema, false);
    return read(query, RegistryResponse.Verdict.class).problems();
  }

  public Registered register(String subject, RegistrySchema schema) {
    return send(new RegistryRequest.RegisterSchema(subject, schema), Registered.class);
  }

  /**
   * Deletes a version or all of them, and returns their numbers. It tries a permanent deletion
   * before the soft one that it needs, so a denial changes nothing.
   */
  public List<Integer> delete(String subject, Optional<Integer> version, boolean permanent) {
    var request = new RegistryRequest.DeleteSchemas(subject, version, permanent);
    try {
      return send(request, RegistryResponse.Numbers.class).values();
    } catch (Failed e) {
      if (e.code != RegistryResponse.Failure.SUBJECT_NOT_DELETED
          && e.code != RegistryResponse.Failure.VERSION_NOT_DELETED) {
        throw e;
      }
      send(
          new RegistryRequest.DeleteSchemas(subject, version, false),
          RegistryResponse.Numbers.class);
      return send(request, RegistryResponse.Numbers.class).values();
    }
  }

  /** Returns the compatibility level that applies to a subject. */
  public String level(String subject) {
    return ownLevel(subject)
        .or(() ->
            read(new RegistryQuery.GetConfig(Optional.empty(), true), Config.class).compatibility())
        .orElseThrow();
  }

  /** Returns the level that the subject sets itself, if any. */
  public Optional<String> ownLevel(String subject) {
    return find(new RegistryQuery.GetConfig(Optional.of(subject), false), Config.class)
        .flatMap(Config::compatibility);
  }

  /** Sets the level of a subject, or removes its settings if the level is empty. */
  public void setLevel(String subject, Optional<String> level) {
    send(new AlterRegistryConfig(Optional.of(subject), level, Optional.empty()), Config.class);
  }

  /** Returns the response to a query, or empty if what it names does not exist. */
  public <R extends RegistryResponse> Optional<R> find(RegistryQuery query, Class<R> type) {
    RegistryResponse response = sender.apply(new RegistryRequest.ReadRegistry(query));
    return response instanceof Failure failure && failure.status() == 404
        ? Optional.empty()
        : Optional.of(expect(response, type));
  }

  <R extends RegistryResponse> R read(RegistryQuery query, Class<R> type) {
    return send(new RegistryRequest.ReadRegistry(query), type);
  }

  public <R extends RegistryResponse> R send(
      RegistryRequest<RegistryResponse> request, Class<R> type) {
    return expect(sender.apply(request), type);
  }

  private static <R> R expect(RegistryResponse response, Class<R> type) {
    if (response instanceof Failure failure) {
      throw new Failed(failure);
    }
    return type.cast(response);
  }
}
