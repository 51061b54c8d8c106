// Runs on every page of the site, and fits Pagefind's components into TypeDoc's search dialog.
{
  // A result's prefix repeats a part of its place. Counting both would rank a page's sections above the page.
  window.PagefindComponents.configureInstance("default", { ranking: { metaWeights: { title: 5, prefix: 0 } } });

  const dialog = document.getElementById("tsd-search");
  // TypeDoc removes its overlay on this event, but not on `dialog.close()`.
  const close = () => dialog.dispatchEvent(new Event("cancel"));
  // A result on the current page loads no new page.
  dialog.addEventListener("click", ({ target }) => target.closest("a") && close());
  dialog.addEventListener("keydown", ({ key }) => key === "Escape" && close());

  if (location.protocol === "file:") dialog.replaceChildren("Search needs a web server. Run: npm run docs -- --serve");
}
