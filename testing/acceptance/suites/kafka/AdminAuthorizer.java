package org.apache.kafka.common.test;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** A stand-in for a broker's authorizer that reads and changes ACLs through an Admin client. */
final class AdminAuthorizer implements Authorizer {
  private final Map<String, Object> client;

  /**
   * Creates the authorizer.
   *
   * @param client the settings of the Admin client
   */
  AdminAuthorizer(Map<String, Object> client) {
    this.client = client;
  }

  @Override
  public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
    return Map.of();
  }

  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext context, List<Action> actions) {
    throw new UnsupportedOperationException(DureProcesses.INTERNAL_ACCESS + "authorizer.authorize");
  }

  @Override
  public List<? extends CompletionStage<AclCreateResult>> createAcls(
      AuthorizableRequestContext context, List<AclBinding> rules) {
    var results = new ArrayList<CompletableFuture<AclCreateResult>>();
    try (Admin admin = Admin.create(client)) {
      var made = admin.createAcls(rules).values();
      for (AclBinding rule : rules) {
        results.add(CompletableFuture.completedFuture(result(made.get(rule)::get)));
      }
    }
    return results;
  }

  @Override
  public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
      AuthorizableRequestContext context, List<AclBindingFilter> filters) {
    try (Admin admin = Admin.create(client)) {
      admin.deleteAcls(filters).all().get();
      return filters.stream()
          .map(_ -> CompletableFuture.completedFuture(new AclDeleteResult(List.of())))
          .toList();
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public Iterable<AclBinding> acls(AclBindingFilter filter) {
    try (Admin admin = Admin.create(client)) {
      Collection<AclBinding> found = admin.describeAcls(filter).values().get();
      return found;
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private interface Waiting {
    Object get() throws ExecutionException, InterruptedException;
  }

  private static AclCreateResult result(Waiting creation) {
    try {
      creation.get();
      return AclCreateResult.SUCCESS;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ApiException error) {
        return new AclCreateResult(error);
      }
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void close() {}
}
