// Adapts DocC's behavior to the book. `SiteBuilder` puts this in every page.

// DocC leaves the focus in the sidebar after a click there, so Page Down, Space and a presenter's
// clicker would scroll the sidebar instead of the page that has just opened.
(() => {
  let didClickSidebar = false;

  const focusPage = () => {
    const page = document.querySelector("main");
    if (!didClickSidebar || !page) return;
    page.tabIndex = -1;
    page.focus({ preventScroll: true });
  };

  document.addEventListener("click", (event) => {
    // A click has no count if it came from the keyboard, whose user may want to stay in the sidebar.
    didClickSidebar = event.detail > 0 && event.target instanceof Element
      && event.target.closest(".navigator a") !== null;
    focusPage();
  });
  for (const type of ["pointerdown", "keydown"]) {
    document.addEventListener(type, () => {
      // DocC moves the focus back, or replaces the page, some time after the click.
      if (type === "keydown") focusPage();
      didClickSidebar = false;
    }, true);
  }
})();
