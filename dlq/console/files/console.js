// Without this script, the browser loads the page again and again instead.
const live = document.querySelector("[data-live]");
if (live) {
  const reload = () => { if (!document.querySelector("[name=why]")?.value) location.reload(); };
  const stream = new EventSource(live.dataset.live);
  stream.onmessage = (event) => { live.innerHTML = event.data; };
  stream.addEventListener("done", () => { stream.close(); reload(); });
  stream.onerror = () => {
    if (stream.readyState === EventSource.CLOSED) setTimeout(reload, 3000);
  };
}

for (const all of document.querySelectorAll("[data-select-all]")) {
  const boxes = [...all.form.querySelectorAll("[name=pick]")];
  all.parentElement.hidden = false;
  all.form.addEventListener("change", ({ target }) => {
    if (target === all) for (const box of boxes) box.checked = all.checked;
    all.checked = boxes.every((box) => box.checked);
    all.indeterminate = !all.checked && boxes.some((box) => box.checked);
  });
}

// The overview asks for itself again and again. These are plain requests, which no proxy holds back as it may a stream.
const overview = document.querySelector("[data-refresh]");
if (overview) {
  const every = 5000, staleAfter = 20000, timeout = 35000;
  const warning = document.getElementById("stale");
  const system = document.querySelector(".system")?.textContent;
  let updated = Date.now(), title = document.title, timer, asking = false;

  const setStale = (cause) => {
    const since = overview.dataset.read;
    const text = cause ? `This page is stale: nothing has been updated since ${since}. ${cause}` : "";
    if (warning.textContent !== text) warning.textContent = text;
    document.documentElement.classList.toggle("stale", Boolean(cause));
    document.title = cause ? `${system ? system + ": " : ""}Stale – Sekali` : title;
  };

  const checkAge = () => {
    if (!warning.textContent && Date.now() - updated > staleAfter) setStale("Waiting for the console.");
  };

  // load updates the page, or returns why it cannot.
  const load = async () => {
    const login = "Your login may have expired: reload the page.";
    const response = await fetch(overview.dataset.refresh, { redirect: "manual", signal: AbortSignal.timeout(timeout) });
    if (response.type === "opaqueredirect" || [401, 403, 407].includes(response.status)) return login;
    if (!response.ok) return `The server answers with status ${response.status}.`;

    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const fresh = page.querySelector("[data-refresh]");
    if (!fresh) return login;

    morph(overview, fresh);
    [updated, title] = [Date.now(), page.title];
    return "";
  };

  const refresh = async () => {
    clearTimeout(timer);
    if (document.hidden) return;
    checkAge();
    if (asking) return;

    asking = true;
    setStale(await load().catch(() => "The console does not answer."));
    asking = false;
    timer = setTimeout(refresh, every);
  };

  // A refused form comes back with its text in attributes, which morph would remove. A value that is assigned stays.
  for (const field of overview.querySelectorAll("input:not([type=hidden])")) {
    if (field.type === "text") field.value = field.value;
    else field.checked = field.checked;
  }

  document.documentElement.classList.add("live");
  document.addEventListener("visibilitychange", refresh);
  setInterval(checkAge, 1000);
  timer = setTimeout(refresh, every);
}

// morph makes an element like another one. Nodes that stay are not replaced, so they keep focus, selection and scroll
// position. What a person has typed or opened is left alone.
function morph(old, fresh) {
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
    return;
  }
  if (old.isEqualNode(fresh) || isActionID(old)) return;

  for (const { name } of [...old.attributes]) if (name !== "open" && !fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);

  const unused = new Map();
  for (const node of old.childNodes) unused.set(key(node), [...(unused.get(key(node)) ?? []), node]);
  const children = [...fresh.childNodes].map((node) => {
    const match = unused.get(key(node))?.shift();
    if (match) morph(match, node);
    return match ?? node;
  });

  const kept = new Set();
  for (const node of [...unused.values()].flat()) {
    if (inUse(node)) kept.add(node);
    else node.remove();
  }
  for (const node of kept) node.dataset.outdated = "";

  // A node that moves loses the focus, so the others move around the one that has it.
  let next = old.firstChild;
  for (const node of children) {
    while (kept.has(next)) next = next.nextSibling;
    if (node === next || (node.parentNode === old && node.contains(document.activeElement))) next = node.nextSibling;
    else old.insertBefore(node, next);
  }
}

// key says which nodes stand for the same thing. For a form, that is its action and its hidden fields, which name rows and
// their versions: what was typed for one must never be sent for another. What holds a form needs a data-key.
function key(node) {
  if (node.nodeName === "FORM") {
    const hidden = [...node.querySelectorAll("[type=hidden]")].filter((field) => !isActionID(field) && field.name !== "on-page");
    return JSON.stringify([node.getAttribute("action"), hidden.map((field) => [field.name, field.value])]);
  }
  if (node.nodeName === "INPUT") return `INPUT ${node.type} ${node.name}`;
  return `${node.nodeName} ${node.dataset?.key ?? node.classList?.[0] ?? ""}`;
}

// Each rendering gives a form a new action ID. The form keeps its first one, because the two clicks of a double click are
// one action even if a refresh comes between them.
function isActionID(node) {
  return node.nodeName === "INPUT" && node.name === "action-id";
}

// inUse reports whether a person has begun to fill in a form in this node.
function inUse(node) {
  const fields = [...(node.querySelectorAll?.("input:not([type=hidden])") ?? [])];
  return fields.some((field) => field === document.activeElement || field.checked || (field.type === "text" && field.value));
}
