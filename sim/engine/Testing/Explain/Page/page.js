// Assembles the page: the violations at the top, the stepper and the filters.

function renderVerdict() {
  const violation = data.violations[0];
  document.title = `${data.test ? `${data.test} failed`
    : violation ? `${violation.law} violated` : "All properties passed"} · Vigil`;
  const facts = [
    ["suite", data.suite], ["bounds", data.bounds], ["seed", data.seed], ["strategy", data.strategy],
    ["mutant", data.mutant], ["choices", String(data.choices)], ["hash", data.hash],
  ];
  byId("verdict").append(
    element("p", { class: "eyebrow" }, "Vigil · execution report"),
    ...(data.test ? failedTest(violation) : brokenLaws(violation)),
    element("dl", {}, ...facts.filter(([, value]) => value).flatMap(([name, value]) =>
      [element("div", {}, element("dt", {}, name), element("dd", {}, value))])),
    data.command && element("p", { class: "again" },
      element("span", {}, "Replay"),
      element("code", { id: "command" }, data.command),
      element("button", { id: "copy", type: "button", class: "strong", onclick: copyCommand }, "Copy"),
      element("span", { id: "copied", role: "status" })));
}

async function copyCommand() {
  getSelection().selectAllChildren(byId("command"));
  try {
    await navigator.clipboard.writeText(data.command);
    byId("copied").textContent = "Copied.";
  } catch {
    byId("copied").textContent = "The browser denies access to the clipboard. Copy the selected text.";
  }
}

function failedTest(violation) {
  return [
    element("h1", { class: "test" }, element("span", { class: "law" }, data.test), " failed"),
    element("div", { class: "broken-law" }, element("pre", { tabindex: "0" }, violation.message)),
  ];
}

function brokenLaws(first) {
  return [
    first ? element("h1", {}, element("span", { class: "law" }, first.law), " was violated")
      : element("h1", {}, "All properties passed"),
    ...data.violations.map(broken => element("div", { class: broken === first ? "broken-law" : "broken-law also" },
      broken === first && !broken.guarantee ? ""
        : element("p", { class: "guarantee" }, element("b", {}, broken === first ? "Guarantee" : "Also"),
          ` ${broken === first ? "" : `${broken.law}: `}${broken.guarantee}`),
      element("p", { class: "message" }, element("b", {}, "Violation"), ` ${broken.message}`,
        broken.times > 1 ? ` (${broken.times} times)` : ""))),
  ];
}

function option(box, text, isOn, onChange) {
  const input = element("input", { type: "checkbox", onchange: () => onChange(input.checked) });
  input.checked = isOn;
  box.append(element("label", {}, input, element("span", {}, text)));
  return input;
}

function toggle(set, name, isOn) {
  if (isOn) {
    set.add(name);
  } else {
    set.delete(name);
  }

  renderAll();
}

function renderFilters() {
  for (const lane of data.lanes) {
    option(byId("filter-lanes"), lane.label, true, isOn => toggle(view.lanes, lane.name, isOn));
  }

  for (const key of data.keys) {
    option(byId("filter-keys"), key, true, isOn => toggle(view.keys, key, isOn));
  }

  const slice = option(byId("filter-show"), "causal slice only", false, isOn => {
    view.causalOnly = isOn;
    renderAll();
  });
  slice.id = "causal-only";
  slice.parentNode.title = "Show only the events that the violation could depend on: earlier events of its process,"
    + " and events that precede a message to that process";
  const shown = option(byId("filter-show"), "messages", true, isOn => {
    view.messages = isOn;
    renderAll();
  });
  shown.id = "show-messages";
  byId("filter-keys").parentNode.hidden = data.keys.length === 0;
  byId("filter-show").parentNode.hidden = messages.size === 0;
  if (data.moments.every(moment => moment.isCausal)) {
    slice.parentNode.remove();
  }
}

function renderAll() {
  renderLanes();
  panels.forEach(panel => panel.render?.());
  setCursor(view.cursor);
}

/** Moves to a moment, and shows its row even if a filter hides it. */
function setCursor(id) {
  const wasFiltered = !passesFilters(data.moments[view.cursor]);
  view.cursor = id;
  if (wasFiltered || !lanesView.labels.has(id)) {
    renderLanes();
  }

  const moment = data.moments[id];
  const total = moment.step > 0 ? ` of ${data.story.at(-1).number}` : "";
  const position = `${placeOf(id)}${total}${hasTime ? ` · ${time(moment.ms)}` : ""}`;
  byId("slider").value = String(Math.max(0, lastStepAt(id)));
  byId("slider").setAttribute("aria-valuetext", `${position}: ${wordsOf(moment)}`);
  byId("position").textContent = position;
  renderHere(moment);
  moveLanesCursor();
  panels.forEach(panel => panel.move());
}

/** Shows the full text of a row, and how its step ends. */
function renderHere(moment) {
  const end = data.moments[stateMoment()];
  const last = data.moments.findLast(other => other.step === moment.step);
  const isOpen = stepsByMoment.has(moment.id) && last.id > end.id;
  byId("here").replaceChildren(
    element("b", {}, placeOf(moment.id)), ` ${wordsOf(moment)}`,
    end === moment || end.text === moment.text ? "" : ` … ${shortWordsOf(end)}`,
    isOpen ? element("p", { class: "hint" }, `Still in progress. It ends after step ${data.story[lastStepAt(last.id)].number}.`) : "");
}

/** Moves to a moment, and scrolls the window to its row. */
function goTo(id) {
  setCursor(id);
  lanesView.labels.get(id).lastChild.scrollIntoView({ block: "center", inline: "nearest" });
}

/** Moves among some moments, which are in order: by one, or to an end. It skips those that filters hide. */
function moveBy(distance, ids = data.story.map(line => line.moment)) {
  const shown = ids.filter(id => passesFilters(data.moments[id]));
  const ahead = distance > 0 ? shown.filter(id => id > view.cursor) : shown.filter(id => id < view.cursor).reverse();
  setCursor(ahead.at(Number.isFinite(distance) ? 0 : -1) ?? view.cursor);
}

function wireStepper() {
  byId("slider").max = String(Math.max(0, data.story.length - 1));
  byId("slider").addEventListener("input", () => setCursor(data.story[Number(byId("slider").value)]?.moment ?? 0));
  byId("first").addEventListener("click", () => moveBy(-Infinity));
  byId("back").addEventListener("click", () => moveBy(-1));
  byId("next").addEventListener("click", () => moveBy(1));
  byId("last").addEventListener("click", () => moveBy(Infinity));
  byId("to-violation").hidden = data.target < 0;
  byId("to-violation").addEventListener("click", () => goTo(data.target));

  const keys = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -1, ArrowDown: 1, Home: -Infinity, End: Infinity };
  document.addEventListener("keydown", event => {
    const isLanes = event.target === byId("lanes");
    const isByRow = event.key === "ArrowUp" || event.key === "ArrowDown";
    const isTaken = event.target === byId("slider") || event.altKey || event.ctrlKey || event.metaKey;
    const isScroller = event.target.classList?.contains("scroll") && !isLanes;
    if (event.key in keys && !isTaken && !isScroller && (isLanes || !isByRow)) {
      event.preventDefault();
      moveBy(keys[event.key], isByRow ? data.moments.map(moment => moment.id) : undefined);
    }
  });
}

renderVerdict();
renderFilters();
renderStory();
renderCause();
wireStepper();
renderAll();
let lastWidth = window.innerWidth;
window.addEventListener("resize", () => {
  if (window.innerWidth !== lastWidth) {
    lastWidth = window.innerWidth;
    renderAll();
  }
});
