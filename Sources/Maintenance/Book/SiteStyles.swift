/// The CSS that adapts DocC's theme to the book.
enum SiteStyles {
  static let css: String = [screen, tabs, phone, print].joined(separator: "\n")

  /// Fits code and transcripts into the column, and hides the icon behind a page's opening, the
  /// label on block quotes, and a link to the hidden outline. On a wide screen, names stay whole.
  private static let screen: String = """
    #app pre, #app pre code { font-size: 13px }
    #app :is(p, li, td, strong) > code { font-size: 0.9em }
    #app .documentation-hero > .icon, #app aside.note > .label,
    #app a[href*="/documentation/workbook"][href$="#topics"] { display: none }
    @media (min-width: 736px) { #app .primary-content code wbr { display: none } }
    #app aside.note > .label + * { margin-top: 0 }
    """

  /// Frames a set of tabs, so that an example program is distinct from the step's own code.
  private static let tabs: String = """
    #app .TabNavigator {
      border: 1px solid var(--color-grid); border-radius: 8px; padding: 0 12px 12px;
    }
    #app .tabnav { margin-bottom: 12px }
    #app .tabnav-link { padding-block: 12px }
    """

  /// Wraps code and tables to fit a phone. Figures would be illegible at that width, and
  /// transcripts would lose their alignment, so they scroll, and a note or a shadow says so.
  private static let phone: String = """
    @media screen and (max-width: 735px) {
      #app :is([data-syntax="swift"], [data-syntax="python"]) pre * { white-space: pre-wrap }
      #app :is(th, td) { min-width: 0; padding: 6px; font-size: 14px }
      #app .code-listing .container-general {
        background:
          linear-gradient(to left, var(--color-code-background) 50%, transparent)
            right / 48px local,
          linear-gradient(to left, #8889, transparent) right / 16px;
        background-repeat: no-repeat;
      }
    }
    @media screen and (max-width: 660px) {
      #app picture { display: block; overflow-x: auto; padding-bottom: 8px }
      #app picture img { width: 620px; max-width: none }
      #app picture::after {
        content: "Scroll sideways to see the whole figure.";
        display: block; position: sticky; left: 0;
        font-size: 13px; color: var(--color-secondary-label);
      }
    }
    """

  /// Leaves out the navigation, and fits "Raft on one page" on one side of A4 or US Letter.
  ///
  /// DocC changes pages without loading a new file, so that page is recognized by its headings.
  private static let print: String = """
    @page { margin: 12mm }
    @media print {
      #app :is(nav, footer, .sidebar, .OnThisPageStickyContainer) { display: none }
      #app:has(#Every-server):has(#Guarantees) {
        &, & div { min-height: 0 }
        & :is(.hierarchy, .eyebrow, .description, h2 svg, wbr) { display: none }
        & .documentation-hero::before, & .documentation-hero::after { display: none }
        & .documentation-hero { background: none; color: black }
        & .documentation-hero__content, & .container { width: auto; max-width: none; padding: 0 }
        & .primary-content > .content { columns: 2; column-gap: 7mm; margin: 8pt 0 0 }
        & :is(.abstract, p, li, th, td) { font-size: 8.5pt; line-height: 1.3 }
        & h1 { font-size: 18pt; margin: 0 0 4pt }
        & h2 { font-size: 11pt; font-weight: bold; margin: 9pt 0 3pt; break-after: avoid }
        & h2:first-child { margin-top: 0 }
        & #Every-server { margin-top: 0; break-before: column }
        & :is(p, ul, li, .table-wrapper) { margin-block: 2pt }
        & ul { margin-left: 12pt }
        & :is(th, td) { min-width: 0; padding: 0 3pt }
      }
    }
    """
}
