// The story: numbered lines of what happened.

const storyView = { lines: [] };

panels.push({ move: moveStoryCursor });

function renderStory() {
  const list = element("ol", { class: data.story.some(line => line.who.length > 16) ? "long-names" : null });
  storyView.lines = [];
  for (const line of data.story) {
    const item = element("li", { class: line.isBroken ? "broken" : null, "data-moment": line.moment },
      element("button", { type: "button", onclick: () => setCursor(line.moment) },
        element("span", { class: "number" }, String(line.number)),
        element("span", { class: "who" }, line.who),
        element("span", { class: "what" }, line.isBroken ? element("b", { class: "tag bad" }, "violation") : null, line.what)));
    storyView.lines.push([item, line.moment]);
    list.append(item);
  }

  byId("story").replaceChildren(element("h3", { id: "story-title" }, data.test ? "Trace" : "Client trace"), list);
}

function moveStoryCursor() {
  let current = null;
  for (const [item, moment] of storyView.lines) {
    item.classList.toggle("future", moment > view.cursor);
    item.classList.remove("current");
    item.removeAttribute("aria-current");
    current = moment <= view.cursor ? item : current;
  }

  if (current) {
    current.classList.add("current");
    current.setAttribute("aria-current", "step");
    const list = current.parentNode;
    const top = current.offsetTop - list.offsetTop;
    if (top < list.scrollTop || top + current.offsetHeight > list.scrollTop + list.clientHeight) {
      list.scrollTop = top - list.clientHeight / 2;
    }
  }
}
