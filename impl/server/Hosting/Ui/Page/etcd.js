// Calls etcd's JSON gateway. Keys are strings with one character per byte, which gives them etcd's order.

const nameMax = 200;
const cellMax = 500;

let token = sessionStorage.getItem("token");

/** Aborted when the user changes, so that no call of one user completes or is repeated for another. */
let session = new AbortController();

/** Whether the page has loaded anything, which must not remain when a user logs in for the first time. */
let hasLoaded = false;

const bytesOf = text => Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join("");
const endOf = prefix => {
  const kept = prefix.replace(/\xff+$/, "");
  return kept === "" ? "\0" : kept.slice(0, -1) + String.fromCharCode(kept.charCodeAt(kept.length - 1) + 1);
};

/** Decodes bytes as text; null if they can't be restored from it. */
function plainOf(bytes) {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true })
      .decode(Uint8Array.from(bytes, character => character.charCodeAt(0)));
    return /[\0-\x08\x0b\x0c\x0e-\x1f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** A key or a value as text, or with escaped bytes if it is not text. */
const textOf = bytes => plainOf(bytes) ?? escaped(bytes);

const symbols = { " ": "␣", "\t": "⇥", "\n": "⏎" };

/** What a page wouldn't show: spaces that it collapses, invisible characters, and text that looks like an escape. */
const unseen = /(?<=^| ) | (?=$| )|(?! )[\p{C}\p{Z}\p{DI}␣⇥⏎]|\\(?=u\{)/gu;

/** A key in one line. Different keys get different names, so a long name ends with a hash of the whole key. */
function nameOf(key, lengthMax = nameMax) {
  const escape = character => symbols[character] ?? `\\u{${character.codePointAt(0).toString(16)}}`;
  const text = textOf(key).replace(unseen, escape);

  // A letter with a combining mark looks like the composed letter.
  const name = text === text.normalize() ? text : text.replace(/[^\0-\x7f␣⇥⏎]/gu, escape);
  return name.length <= lengthMax ? name
    : `${name.slice(0, lengthMax)}… (${counted(key.length, "byte")}, #${hashOf(key)})`;
}

/** The 32-bit FNV-1a hash. */
const hashOf = bytes =>
  hex([...bytes].reduce((hash, byte) => Math.imul(hash ^ byte.charCodeAt(0), 0x1000193), 0x811c9dc5) >>> 0);

/** A tag that distinguishes escaped bytes from text that looks the same; null for text. */
const binaryTag = bytes => plainOf(bytes) === null ? element("span", { class: "tag warn binary" }, "binary") : null;

/** The nodes that show a key. */
const keyNodes = key => [binaryTag(key), nameOf(key)];

/** A heading with a key. Of a long key, it shows the start until the user asks for all. */
function keyHeading(key) {
  const whole = nameOf(key, Infinity);
  const showAll = () => heading.replaceChildren(binaryTag(key) ?? "", whole);
  const heading = element("h2", {}, keyNodes(key),
    whole.length > nameMax ? button("Show all", showAll, { class: "plain" }) : null);
  return heading;
}

/** Shows a value as text or escaped bytes. Of a long value, it shows the start until the user asks for all. */
function valueNode(value, lengthMax, format = text => text) {
  const text = format(textOf(value));
  const node = element("span", {}, binaryTag(value), text.slice(0, lengthMax));
  if (text.length > lengthMax) {
    const showAll = () => node.replaceWith(valueNode(value, Infinity, format));
    node.append(button(`… Show all ${many(value.length)} bytes`, showAll, { class: "plain" }));
  }

  return node;
}

const valueCell = value => cell(element("div", {}, valueNode(value, cellMax)), "long");

/** Escapes all bytes other than printable ASCII, and the backslash. */
const escaped = bytes =>
  bytes.replace(/[^\x20-\x5b\x5d-\x7e]/g, byte => `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`);
const hex = id => BigInt(id ?? 0).toString(16);
const many = number => Number(number ?? 0).toLocaleString("en");
const counted = (number, noun) => `${many(number)} ${noun}${number === 1 ? "" : "s"}`;

/** Calls this server, or one at another address, which gets no token since it can't be trusted. */
async function send(path, body, options = {}) {
  const headers = { ...token && !options.at ? { authorization: token } : {}, ...options.headers };
  const signal = AbortSignal.any([session.signal, options.signal ?? session.signal]);
  return fetch(`${options.at ?? ""}/v3/${path}`, { method: "POST", body: JSON.stringify(body), headers, signal });
}

/** Calls this server, and prompts for a login if that is required. */
async function call(path, body = {}) {
  const { signal } = session;
  while (true) {
    const sent = token;
    const response = await send(path, body);
    const answer = await response.json();
    signal.throwIfAborted();
    if (response.ok) {
      hasLoaded = true;
      return answer;
    }

    if (!isAboutUser(answer.message)) {
      throw Object.assign(new Error(answer.message ?? `${path}: ${response.status}`), { code: answer.code });
    }

    if (token === sent) {
      await logIn();
      signal.throwIfAborted();
    }
  }
}

const isDenied = error => /permission denied/.test(error.message);
const isAboutUser = message =>
  /user name is empty|invalid auth token|revision of auth store is old/.test(message ?? "");

/** Reads a range; its keys and values have one character per byte. */
async function range(key, end, options = {}) {
  const answer = await call("kv/range", { key: btoa(key || "\0"), range_end: btoa(end), ...options });
  return { ...answer, kvs: (answer.kvs ?? []).map(decoded) };
}

const decoded = kv => ({ ...kv, key: atob(kv.key ?? ""), value: atob(kv.value ?? "") });

let isLoggingIn = null;

/** Prompts for a login until it succeeds. Concurrent callers share one prompt. */
function logIn() {
  isLoggingIn ??= promptForLogin().finally(() => { isLoggingIn = null; });
  return isLoggingIn;
}

async function promptForLogin() {
  const dialog = byId("login");
  const previous = sessionStorage.getItem("user");
  byId("login-hint").textContent = "This cluster requires a user and password.";

  // The page keeps its content, such as an unsaved value, only for the same user.
  byId("main").hidden = true;
  while (true) {
    dialog.showModal();
    await new Promise(done => dialog.addEventListener("close", done, { once: true }));
    const [name, password] = [byId("name").value, byId("password").value];
    byId("password").value = "";
    const answer = await fetch("/v3/auth/authenticate", { method: "POST", body: JSON.stringify({ name, password }) })
      .then(response => response.json(), error => ({ message: explain(error) }));
    if (answer.token || /authentication is not enabled/.test(answer.message)) {
      remember(answer.token ? name : "", answer.token);
      if (previous !== name && (previous !== null || hasLoaded)) {
        forgetUser();
      }

      byId("main").hidden = false;
      return;
    }

    byId("login-hint").textContent = answer.message;
  }
}

function remember(name, given) {
  token = given;
  for (const [key, value] of [["token", given], ["user", name]]) {
    value ? sessionStorage.setItem(key, value) : sessionStorage.removeItem(key);
  }

  byId("user").hidden = !name;
  byId("user").textContent = name ? `Log ${name} out` : "";
}
