package io.dure.console;

import io.dure.console.node.SecurityClient;
import io.dure.metadata.MetadataRecord.AclCreated;
import io.dure.metadata.MetadataRecord.AclDeleted;
import io.dure.metadata.MetadataRecord.QuotaChanged;
import io.dure.metadata.MetadataRecord.ScramCredentialChanged;
import io.dure.metadata.QuotaEntity;
import io.dure.security.Acl;
import io.dure.security.Authorizer;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Applies changes to the image of a fake node. A credential's stored key is the password. */
public final class FakeSecurityClient implements SecurityClient {
  public volatile boolean isSecure;
  public volatile Optional<Authorizer> authorizer =
      Optional.of(new Authorizer(Set.of("User:root"), false));

  private final FakeNode node;

  FakeSecurityClient(FakeNode node) {
    this.node = node;
  }

  @Override
  public boolean isSecure() {
    return isSecure;
  }

  @Override
  public Optional<Authorizer> authorizer() {
    return authorizer;
  }

  @Override
  public void setPassword(String user, ScramMechanism mechanism, String password) {
    var credential = new ScramCredential("salt", password, "", 4_096);
    node.apply(new ScramCredentialChanged(user, mechanism, Optional.of(credential)));
  }

  @Override
  public void deleteCredential(String user, ScramMechanism mechanism) {
    node.apply(new ScramCredentialChanged(user, mechanism, Optional.empty()));
  }

  @Override
  public void createAcls(List<Acl> acls) {
    acls.forEach(acl -> node.apply(new AclCreated(acl)));
  }

  @Override
  public void deleteAcls(List<Acl> acls) {
    acls.forEach(acl -> node.apply(new AclDeleted(acl)));
  }

  @Override
  public void alterQuotas(QuotaEntity entity, Map<String, Optional<Double>> values) {
    values.forEach((key, value) -> node.apply(new QuotaChanged(entity, key, value)));
  }
}
