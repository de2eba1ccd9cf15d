package io.dure.metadata;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The fields of records about ACLs, credentials, quotas and join tokens, for {@link MetadataCodec}.
 */
final class SecurityFields {
  private SecurityFields() {}

  static MetadataBytes.Writer write(MetadataBytes.Writer out, Acl acl) {
    return out.number(acl.resource().type().code())
        .number(acl.resource().patternType().code())
        .text(acl.resource().name())
        .text(acl.principal())
        .text(acl.host())
        .number(acl.operation().code())
        .number(acl.permission().code());
  }

  static Acl acl(MetadataBytes.Reader in) {
    int type = in.intNumber();
    int patternType = in.intNumber();
    String name = in.text();
    String principal = in.text();
    String host = in.text();
    int operation = in.intNumber();
    int permission = in.intNumber();
    return new Acl(
        new ResourcePattern(
            known(ResourceType.find(type), "type of resource", type),
            known(PatternType.find(patternType), "type of pattern", patternType),
            name),
        principal,
        host,
        known(AclOperation.find(operation), "operation", operation),
        known(PermissionType.find(permission), "permission", permission));
  }

  static MetadataBytes.Writer write(
      MetadataBytes.Writer out, MetadataRecord.ScramCredentialChanged r) {
    out.text(r.user()).number(r.mechanism().code()).byteValue(r.credential().isPresent() ? 1 : 0);
    r.credential()
        .ifPresent(credential ->
            out.text(credential.salt())
                .text(credential.storedKey())
                .text(credential.serverKey())
                .number(credential.iterations()));
    return out;
  }

  static MetadataRecord.ScramCredentialChanged credential(MetadataBytes.Reader in) {
    String user = in.text();
    int mechanism = in.intNumber();
    Optional<ScramCredential> credential =
        in.byteValue() == 0
            ? Optional.empty()
            : Optional.of(new ScramCredential(in.text(), in.text(), in.text(), in.intNumber()));
    return new MetadataRecord.ScramCredentialChanged(
        user, known(ScramMechanism.find(mechanism), "SCRAM mechanism", mechanism), credential);
  }

  static MetadataBytes.Writer write(MetadataBytes.Writer out, MetadataRecord.QuotaChanged r) {
    out.number(r.entity().parts().size());
    r.entity().parts().forEach(part -> out.number(part.kind().code()).optionalText(part.name()));
    out.text(r.key()).byteValue(r.value().isPresent() ? 1 : 0);
    r.value().ifPresent(out::real);
    return out;
  }

  static MetadataRecord.QuotaChanged quota(MetadataBytes.Reader in) {
    int count = in.count();
    List<QuotaEntity.Part> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int kind = in.intNumber();
      parts.add(
          new QuotaEntity.Part(
              known(QuotaEntity.Kind.find(kind), "kind of client", kind), in.optionalText()));
    }
    String key = in.text();
    Optional<Double> value = in.byteValue() == 0 ? Optional.empty() : Optional.of(in.real());
    return new MetadataRecord.QuotaChanged(new QuotaEntity(parts), key, value);
  }

  static MetadataBytes.Writer write(MetadataBytes.Writer out, JoinTokenImage token) {
    return out.text(token.id())
        .number(token.endMs())
        .number(token.maxUses())
        .number(token.uses())
        .byteValue(token.revoked() ? 1 : 0)
        .text(token.creator());
  }

  static JoinTokenImage joinToken(MetadataBytes.Reader in) {
    return new JoinTokenImage(
        in.text(), in.number(), in.intNumber(), in.intNumber(), in.byteValue() != 0, in.text());
  }

  private static <T> T known(Optional<T> found, String what, int code) {
    return found.orElseThrow(() ->
        MetadataFormatException.ofLaterRelease(
            "%s %d in a metadata record is unknown here; this node runs an older version of the program than the metadata needs"
                .formatted(what, code)));
  }
}
