package io.dure.security;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of IPv4 or IPv6 addresses in CIDR notation, which an ACL may use as its host (KIP-1276).
 * Bits after the prefix are ignored. An IPv4 network contains no IPv6 address, and vice versa.
 *
 * @param high the first 64 bits of the address; an IPv4 address is in the first 32
 * @param prefix the number of leading bits that all addresses of the network share
 */
public record IpNetwork(boolean isIpv6, long high, long low, int prefix) {
  private static final Pattern IPV4 =
      Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})");
  private static final Pattern GROUP = Pattern.compile("0*\\p{XDigit}{1,4}");
  private static final Pattern IPV4_PREFIX = Pattern.compile("\\d{1,2}");
  private static final Pattern IPV6_PREFIX = Pattern.compile("\\+?\\d{1,9}");
  private static final int GROUPS = 8;
  private static final int MAX_CHARS = 200;

  /** Returns whether the host of an ACL is in CIDR notation. It may still be malformed. */
  public static boolean isCidr(String host) {
    return host.indexOf('/') >= 0;
  }

  /** Parses {@code ADDRESS/PREFIX}, or a plain address as a single-address network. */
  public static Optional<IpNetwork> parse(String text) {
    if (text.length() > MAX_CHARS) {
      return Optional.empty();
    }
    int slash = text.indexOf('/');
    String address = slash < 0 ? text : text.substring(0, slash);
    Optional<IpNetwork> single = address.indexOf(':') < 0 ? ipv4(address) : ipv6(address);
    return slash < 0 ? single : single.flatMap(each -> each.widen(text.substring(slash + 1)));
  }

  private Optional<IpNetwork> widen(String bits) {
    return (isIpv6 ? IPV6_PREFIX : IPV4_PREFIX).matcher(bits).matches()
            && Integer.parseInt(bits) <= prefix
        ? Optional.of(new IpNetwork(isIpv6, high, low, Integer.parseInt(bits)))
        : Optional.empty();
  }

  /** Returns whether this network contains every address of the other network. */
  public boolean contains(IpNetwork other) {
    return isIpv6 == other.isIpv6
        && prefix <= other.prefix
        && Long.numberOfLeadingZeros(high ^ other.high) >= Math.min(prefix, Long.SIZE)
        && Long.numberOfLeadingZeros(low ^ other.low) >= prefix - Long.SIZE;
  }

  private static Optional<IpNetwork> ipv4(String text) {
    Matcher octets = IPV4.matcher(text);
    if (!octets.matches()) {
      return Optional.empty();
    }
    long bits = 0;
    for (int i = 1; i <= 4; i++) {
      int octet = Integer.parseInt(octets.group(i));
      if (octet > 0xff) {
        return Optional.empty();
      }
      bits = (bits << 8) | octet;
    }
    return Optional.of(new IpNetwork(false, bits << 32, 0, 32));
  }

  private static Optional<IpNetwork> ipv6(String literal) {
    String[] halves = withHexTail(withoutZone(literal)).split("::", -1);
    String[] head = groups(halves[0]);
    String[] tail = groups(halves.length > 1 ? halves[1] : "");
    int given = head.length + tail.length;
    if (halves.length > 2 || (halves.length == 1 ? given != GROUPS : given >= GROUPS)) {
      return Optional.empty();
    }
    long[] bits = new long[2];
    for (int i = 0; i < given; i++) {
      String group = i < head.length ? head[i] : tail[i - head.length];
      if (!GROUP.matcher(group).matches()) {
        return Optional.empty();
      }
      int place = i < head.length ? i : i + GROUPS - given;
      bits[place / 4] |= Long.parseLong(group, 16) << (48 - 16 * (place % 4));
    }
    // Clients with IPv4-mapped addresses appear as IPv4, so such a network would never match.
    boolean isMapped = bits[0] == 0 && (bits[1] >>> 32) == 0xffff;
    return isMapped ? Optional.empty() : Optional.of(new IpNetwork(true, bits[0], bits[1], 128));
  }

  private static String[] groups(String text) {
    return text.isEmpty() ? new String[0] : text.split(":", -1);
  }

  /** Removes brackets, and the zone that a link-local address has after a percent sign. */
  private static String withoutZone(String literal) {
    boolean inBrackets = literal.startsWith("[") && literal.endsWith("]");
    String text = inBrackets ? literal.substring(1, literal.length() - 1) : literal;
    int zone = text.indexOf('%');
    return zone >= 0 && zone < text.length() - 1 ? text.substring(0, zone) : text;
  }

  /** Rewrites the last 32 bits as two groups if they are in IPv4 notation. */
  private static String withHexTail(String text) {
    int last = text.lastIndexOf(':') + 1;
    return ipv4(text.substring(last))
        .map(tail ->
            "%s%x:%x"
                .formatted(text.substring(0, last), tail.high >>> 48, (tail.high >>> 32) & 0xffff))
        .orElse(text);
  }
}
