// The trace: the same numbered steps that the text report prints.

const storyView = { lines: [] };

panels.push({ move: moveStoryCursor });

function renderStory() {
  const list = element("ol", { class: data.story.some(line => line.who.length > 16) ? "long-names" : null });
  const violating = data.moments[data.target]?.step;
  for (const line of data.story) {
    const isViolation = line.number === violating;
    const item = element("li", { class: isViolation ? "broken" : line.isMarked ? "marked" : null },
      element("button", { type: "button", onclick: () => setCursor(line.moment) },
        element("span", { class: "number" }, String(line.number)),
        element("span", { class: "who" }, line.who),
        element("span", { class: "what" }, isViolation ? element("b", { class: "tag bad" }, "violation") : null, line.what)));
    storyView.lines.push([item, line]);
    list.append(item);
  }

  byId("story").replaceChildren(element("h3", { id: "story-title" }, "Trace"), list);
}

function moveStoryCursor() {
  const number = data.moments[view.cursor].step || data.story[lastStepAt(view.cursor)]?.number;
  let current = null;
  for (const [item, line] of storyView.lines) {
    item.classList.toggle("future", line.moment > view.cursor && line.number !== number);
    item.classList.remove("current");
    item.removeAttribute("aria-current");
    current = line.number === number ? item : current;
  }

  if (current) {
    current.classList.add("current");
    current.setAttribute("aria-current", "step");
    const list = current.parentNode;
    const top = current.offsetTop;
    if (top < list.scrollTop || top + current.offsetHeight > list.scrollTop + list.clientHeight) {
      list.scrollTop = top - list.clientHeight / 2;
    }
  }
}
