// Runs on every page of the site, and fits Pagefind's components into TypeDoc's search dialog.
{
  // A result's prefix repeats a part of its place, and its name is in its text. Neither should count twice.
  const metaWeights = { title: 5, prefix: 0, name: 0 };
  // Pagefind prefers short pages, and an API name's entry is much shorter than the guide that teaches it.
  window.PagefindComponents.configureInstance("default", { ranking: { metaWeights, pageLength: 0.3 } });

  const dialog = document.getElementById("tsd-search");
  // TypeDoc removes its overlay on this event, but not on `dialog.close()`.
  const close = () => dialog.dispatchEvent(new Event("cancel"));
  // A result on the current page loads no new page.
  dialog.addEventListener("click", ({ target }) => target.closest("a") && close());
  dialog.addEventListener("keydown", ({ key }) => key === "Escape" && close());

  if (location.protocol === "file:") dialog.replaceChildren("Search needs a web server. Run: npm run docs -- --serve");
}
