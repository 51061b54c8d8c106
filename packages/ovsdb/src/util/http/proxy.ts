/** Reads the proxy variables. No error repeats a value, because it can contain a password. */

export type ProxySettings = {
  /** The proxy's URL without the user and the password, which is safe to print. */
  readonly origin: string;
  readonly variable: "HTTPS_PROXY" | "HTTP_PROXY";
  /** The proxy's URL with the user and the password. */
  readonly url: string;
  readonly noProxy: string;
};

/** A client with proxy variables of its own. With their prefix, kubectl and other child processes ignore them. */
export type ProxyClient = {
  readonly prefix: string;
  readonly name: string;
  /** Returns the error for an invalid variable. */
  readonly invalid: (reason: string, remedy: string) => Error;
};

/**
 * Returns the proxy for a URL's scheme. A general variable that ovnha cannot use is ignored, because it may be meant for other tools.
 * @throws the error of `client.invalid` if the client's own variable is invalid
 */
export function proxySettings(
  url: string,
  env: Readonly<Record<string, string | undefined>>,
  client: ProxyClient,
): ProxySettings | undefined {
  const read = (name: string, prefix: string = ""): string | undefined =>
    env[prefix + name.toLowerCase()]?.trim() || env[prefix + name]?.trim() || undefined;
  const variable = url.startsWith("https:") ? "HTTPS_PROXY" : "HTTP_PROXY";
  const own = read(variable, client.prefix);
  const text = own ?? read(variable);
  const proxy = text === undefined ? undefined : parseProxy(text);
  if (own !== undefined && proxy === undefined)
    throw client.invalid(
      `${variable} of ${client.name} is not a valid proxy URL`,
      "use http://[USER:PASSWORD@]HOST:PORT, and percent-encode special characters in the password",
    );
  return proxy && { ...proxy, variable, noProxy: read("NO_PROXY", client.prefix) ?? read("NO_PROXY") ?? "" };
}

/** Returns a proxy's own reply as the error of a connection, because the request has not reached the server. */
export function proxyRefusal(status: number): Error {
  return Object.assign(new Error("the proxy refused the request"), { code: `HTTP ${status}` });
}

function parseProxy(text: string): Pick<ProxySettings, "origin" | "url"> | undefined {
  const url = text.includes("://") ? text : `http://${text}`;
  // After an unencoded slash in the password, the credentials would pass for the host.
  if (!/^https?:\/\/[^/\\?#]+\/?$/i.test(url)) return undefined;
  try {
    const { origin, href, username, password } = new URL(url);
    // Throws for a percent sign that is not encoded.
    decodeURIComponent(`${username}:${password}`);
    return { origin, url: href };
  } catch {
    return undefined;
  }
}
