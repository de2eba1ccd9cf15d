package io.dure.broker.config;

import io.dure.broker.config.ConfigTypes.RequestedChange;
import io.dure.broker.forward.AccessRule;
import io.dure.broker.forward.EntryRule;
import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ManualPermission;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The logic of the two APIs that change settings, whose messages differ only in their classes.
 *
 * @param <E> a resource of a request
 * @param <X> the result for a resource in a response
 */
public abstract sealed class ConfigChangeApi<Q extends ApiMessage, R extends ApiMessage, E, X>
    implements ForwardedApi<Q, R> permits AlterConfigsApi, IncrementalAlterConfigsApi {
  private static final int TIMEOUT_MS = 30_000;

  private final Map<String, String> staticDefaults;

  /**
   * @param staticDefaults the broker's static topic defaults, which only {@link #accessRule} uses
   */
  ConfigChangeApi(Map<String, String> staticDefaults) {
    this.staticDefaults = staticDefaults;
  }

  /** Returns the mutable resources of a request. */
  abstract Collection<E> resources(Q request);

  abstract boolean isValidateOnly(Q request);

  abstract RequestedChange change(E resource);

  /** Removes the entries that set a matching key and value. */
  abstract void removeIf(E resource, BiPredicate<String, String> matches);

  /** Returns the mutable results of a response. */
  abstract List<X> results(R response);

  abstract X result(byte type, String name, CommandResult.Result result);

  abstract short errorCode(X result);

  private List<RequestedChange> requested(Q request) {
    return ConfigTypes.rejectDuplicates(resources(request).stream().map(this::change).toList());
  }

  @Override
  public Command command(Q request) {
    return new Command.AlterConfigs(
        requested(request).stream().flatMap(each -> each.alteration().stream()).toList(),
        isValidateOnly(request));
  }

  @Override
  public R response(Q request, CommandResult commandResult, short version) {
    List<RequestedChange> requested = requested(request);
    List<CommandResult.Result> decided = ConfigTypes.results(requested, commandResult);
    @SuppressWarnings("unchecked") // the API key determines the type
    R response = (R) key().messageType.newResponse();
    for (int i = 0; i < decided.size(); i++) {
      RequestedChange each = requested.get(i);
      results(response).add(result(each.type(), each.name(), decided.get(i)));
    }
    return response;
  }

  @Override
  public R rejected(Q request, WireError error, String reason) {
    var result = CommandResult.Result.rejected(error, reason);
    return response(request, new CommandResult.Rejected(result), (short) 0);
  }

  /**
   * Requires ALTER_CONFIGS on each topic and group, and on the cluster for all other resources, and
   * the {@link SettingPermissions}.
   */
  @Override
  public AccessRule<Q, R> accessRule() {
    return (request, access, image) ->
        new EntryRule<Q, R, E, X>(
                this::resources,
                it -> change(it).key(),
                (it, _) -> denial(it, access, image),
                this::results)
            .check(request, access, image);
  }

  /** Authorizes an entry. Malformed entries are skipped because they are rejected anyway. */
  private Optional<X> denial(E resource, Access access, ClusterImage image) {
    RequestedChange it = change(resource);
    return it.alteration()
        .flatMap(alteration ->
            ConfigTypes.denial(access, AclOperation.ALTER_CONFIGS, it.type(), it.name())
                .or(() ->
                    ManualPermission.denial(
                        SettingPermissions.of(alteration, image, staticDefaults),
                        access,
                        image.acls())))
        .map(denial -> CommandResult.Result.rejected(denial.error(), denial.text()))
        .map(denied -> result(it.type(), it.name(), denied));
  }

  @Override
  public int timeoutMs(Q request) {
    return TIMEOUT_MS;
  }

  @Override
  public boolean isVisible(Q request, R response, ClusterImage image) {
    List<RequestedChange> requested = requested(request);
    for (int i = 0; i < requested.size() && !isValidateOnly(request); i++) {
      boolean done = errorCode(results(response).get(i)) == WireError.NONE.code();
      if (done && !ConfigTypes.isVisible(requested.get(i), image)) {
        return false;
      }
    }
    return true;
  }
}
