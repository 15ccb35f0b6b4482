//! The names that a text defines, with signatures and documentation.

use pillars_jupyter::Completion;
use pillars_parse::nesting::parse_file;
use pillars_parse::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasAttrs, HasModuleItem, HasName, HasVisibility};
use ra_ap_syntax::{Edition, SourceFile, SyntaxElement, SyntaxKind, SyntaxNode, TextSize};

/// One public name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// The name.
    pub name: String,
    /// `function`, `struct`, `enum`, `trait`, `method`, `constant`, `macro`, `property`.
    pub kind: &'static str,
    /// The type whose method, field or variant it is.
    pub of: Option<String>,
    /// The definition without its body, on one line.
    pub signature: String,
    /// The documentation, in Markdown.
    pub docs: String,
    /// The definition, without its documentation.
    pub text: String,
}

/// Which names to collect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Names {
    /// Only public names.
    Public,
    /// All.
    All,
}

/// The names that a source file defines.
pub fn of_source(text: &str, names: Names) -> Vec<Entry> {
    let file = SourceFile::parse(text, Edition::Edition2024).tree();
    let items: Vec<ast::Item> = match names {
        Names::Public => file.items().collect(),
        // A cell may define in a function, too.
        Names::All => file.syntax().descendants().filter_map(ast::Item::cast).collect(),
    };
    let traits = items.iter().filter_map(|item| match item {
        ast::Item::Trait(item) if names == Names::All || is_public(item) => Some(item.clone()),
        _ => None,
    });
    let traits: Vec<ast::Trait> = traits.collect();
    items.into_iter().flat_map(|item| of_item(item, &traits, names)).collect()
}

/// The methods of the trait `name`, if `text` defines that trait.
pub fn of_trait(text: &str, name: &str) -> Vec<Entry> {
    let file = SourceFile::parse(text, Edition::Edition2024).tree();
    let mut traits = file.syntax().descendants().filter_map(ast::Trait::cast);
    let found = traits.find(|item| is_called(item, name));
    let items = found.and_then(|found| found.assoc_item_list()).into_iter();
    let functions = items.flat_map(|list| list.assoc_items()).filter_map(|item| match item {
        ast::AssocItem::Fn(function) => described(&function, "method", Some(name.to_owned())),
        _ => None,
    });
    functions.collect()
}

/// The public names of a module: its definitions, its submodules and its re-exports.
pub fn of_module(text: &str) -> Vec<Entry> {
    let file = SourceFile::parse(text, Edition::Edition2024).tree();
    let passed_on = file.items().flat_map(|item| match item {
        ast::Item::Module(item) => {
            entry(&item, "module", None, Names::Public).into_iter().collect()
        }
        ast::Item::Use(item) if is_public(&item) => {
            let trees = item.syntax().descendants().filter_map(ast::UseTree::cast);
            let leaves = trees.filter(|tree| tree.use_tree_list().is_none());
            let names = leaves
                .filter_map(|leaf| Some(leaf.path()?.segment()?.name_ref()?.text().to_string()));
            names.map(|name| Entry::named(&name)).collect()
        }
        _ => vec![],
    });
    let passed_on: Vec<Entry> = passed_on.collect();
    let own = of_source(text, Names::Public).into_iter().filter(|entry| entry.of.is_none());
    own.chain(passed_on).collect()
}

impl Entry {
    /// An entry of which only the name is known. Its kind is guessed from the case of the first letter.
    fn named(name: &str) -> Self {
        let kind = if name.starts_with(char::is_uppercase) { "struct" } else { "function" };
        let (name, signature) = (name.to_owned(), name.to_owned());
        Self { name, kind, signature, ..Self::default() }
    }
}

/// The traits that `text` derives or implements for a type.
pub fn traits_of(text: &str, type_name: &str) -> Vec<String> {
    let file = SourceFile::parse(text, Edition::Edition2024).tree();
    let items = file.syntax().descendants().filter_map(ast::Item::cast);
    let found = items.flat_map(|item| match item {
        ast::Item::Impl(item) if self_type(&item).as_deref() == Some(type_name) => {
            item.trait_().map(|it| name_of(&it.syntax().text().to_string())).into_iter().collect()
        }
        ast::Item::Struct(item) if is_called(&item, type_name) => derived(&item),
        ast::Item::Enum(item) if is_called(&item, type_name) => derived(&item),
        _ => vec![],
    });
    found.collect()
}

fn is_called(item: &impl HasName, name: &str) -> bool {
    item.name().is_some_and(|own| own.text() == name)
}

fn derived(item: &impl HasAttrs) -> Vec<String> {
    let attributes = item.attrs().map(|attribute| attribute.syntax().text().to_string());
    let derives = attributes.filter(|text| text.starts_with("#[derive"));
    derives.flat_map(|text| pillars_parse::words(&text).split_off(1)).collect()
}

/// The last segment of a path, without generic arguments.
fn name_of(path: &str) -> String {
    let path = path.split('<').next().unwrap_or_default();
    path.rsplit("::").next().unwrap_or_default().trim().to_owned()
}

/// The variables, parameters and items that a cell defines, at any depth. The name that ends at the byte offset `at` is
/// left out, because the user is still typing it.
pub fn of_cell(code: &str, at: usize) -> Vec<(String, &'static str)> {
    let begin = "fn cell() {\n";
    let file = parse_file(&format!("{begin}{code}\n}}"), Edition::Edition2024).tree();
    let name = |node: SyntaxNode| {
        let name = ast::Name::cast(node)?;
        let kind = match name.syntax().parent()?.kind() {
            SyntaxKind::IDENT_PAT => "variable",
            SyntaxKind::FN => "function",
            SyntaxKind::STRUCT => "struct",
            SyntaxKind::ENUM => "enum",
            SyntaxKind::TRAIT => "trait",
            SyntaxKind::CONST | SyntaxKind::STATIC => "constant",
            _ => return None,
        };
        let end = usize::from(name.syntax().text_range().end());
        (end != begin.len() + at).then(|| (name.text().to_string(), kind))
    };
    // Skip the name of the function that wraps the cell.
    file.syntax().descendants().filter_map(name).skip(1).collect()
}

/// The code to show for a user's definition, and its documentation. Functions, modules and macros are
/// shown without their bodies.
pub fn of_definition(text: &str) -> Option<(String, String)> {
    let item = SourceFile::parse(text, Edition::Edition2024).tree().items().next()?;
    let code = match item.syntax().kind() {
        SyntaxKind::FN | SyntaxKind::MODULE | SyntaxKind::MACRO_RULES => head(bare(text)),
        _ => bare(text).to_owned(),
    };
    Some((code, documentation(item.syntax())))
}

/// A definition without the comments and attributes that precede it.
pub fn bare(text: &str) -> &str {
    let file = SourceFile::parse(text, Edition::Edition2024).tree();
    let start = file.items().next().map_or(0, |item| code_start(item.syntax()).into());
    text[start..].trim_end()
}

/// The offset at which a definition starts, after its comments and attributes.
fn code_start(item: &SyntaxNode) -> TextSize {
    let is_code = |part: &SyntaxElement| !part.kind().is_blank() && part.kind() != SyntaxKind::ATTR;
    let first = item.children_with_tokens().find(is_code);
    first.map_or(item.text_range().start(), |part| part.text_range().start())
}

fn is_public<T: HasVisibility>(item: &T) -> bool {
    item.visibility().is_some_and(|visibility| visibility.syntax().text() == "pub")
}

/// The entries for an item. `traits` are the traits of the same file, whose methods are listed for the
/// types that implement them.
fn of_item(item: ast::Item, traits: &[ast::Trait], names: Names) -> Vec<Entry> {
    match item {
        ast::Item::Fn(item) => entry(&item, "function", None, names).into_iter().collect(),
        ast::Item::Struct(item) => {
            let fields = fields(&item, names);
            entry(&item, "struct", None, names).into_iter().chain(fields).collect()
        }
        ast::Item::Enum(item) => {
            let variants = variants(&item);
            let found = entry(&item, "enum", None, names);
            found.map_or(vec![], |item| [item].into_iter().chain(variants).collect())
        }
        ast::Item::Trait(item) => entry(&item, "trait", None, names).into_iter().collect(),
        ast::Item::Const(item) => entry(&item, "constant", None, names).into_iter().collect(),
        ast::Item::Impl(item) => match item.trait_() {
            None => methods(&item, item.assoc_item_list(), None, names),
            Some(name) => {
                let name = name_of(&name.syntax().text().to_string());
                let found = traits.iter().find(|it| is_called(*it, &name));
                let list = found.and_then(|found| found.assoc_item_list());
                methods(&item, list, Some(&name), names)
            }
        },
        _ => vec![],
    }
}

fn fields(item: &ast::Struct, names: Names) -> Vec<Entry> {
    let of = item.name().map(|name| name.text().to_string());
    let Some(ast::FieldList::RecordFieldList(list)) = item.field_list() else { return vec![] };
    list.fields().filter_map(|field| entry(&field, "property", of.clone(), names)).collect()
}

fn variants(item: &ast::Enum) -> Vec<Entry> {
    let of = item.name().map(|name| name.text().to_string());
    let variants = item.variant_list().into_iter().flat_map(|list| list.variants());
    variants.filter_map(|variant| described(&variant, "constant", of.clone())).collect()
}

/// The type that an `impl` is for, without arguments.
fn self_type(item: &ast::Impl) -> Option<String> {
    Some(name_of(&item.self_ty()?.syntax().text().to_string()))
}

/// The methods in `list`. `by` is the trait that provides them, if any.
fn methods(
    item: &ast::Impl,
    list: Option<ast::AssocItemList>,
    by: Option<&str>,
    names: Names,
) -> Vec<Entry> {
    let Some(of) = self_type(item) else { return vec![] };
    let members = list.into_iter().flat_map(|list| list.assoc_items());
    let functions = members.filter_map(|member| match (member, by) {
        (ast::AssocItem::Fn(function), None) => entry(&function, "method", Some(of.clone()), names),
        (ast::AssocItem::Fn(function), Some(_)) => described(&function, "method", Some(of.clone())),
        _ => None,
    });
    functions.collect()
}

fn entry<T: HasName + HasVisibility>(
    item: &T,
    kind: &'static str,
    of: Option<String>,
    names: Names,
) -> Option<Entry> {
    (names == Names::All || is_public(item)).then(|| described(item, kind, of))?
}

/// The entry for a definition, if it has a name.
pub fn described<T: HasName>(item: &T, kind: &'static str, of: Option<String>) -> Option<Entry> {
    let name = item.name()?.text().to_string();
    let whole = item.syntax().text().to_string();
    let begin = usize::from(code_start(item.syntax()) - item.syntax().text_range().start());
    let (signature, docs) = (head(&whole[begin..]), documentation(item.syntax()));
    Some(Entry { name, kind, of, signature, docs, text: whole[begin..].to_owned() })
}

/// The documentation as it stands in the source, with the indentation of its examples.
pub fn documentation(item: &SyntaxNode) -> String {
    let comments = item.children().filter_map(ast::DocComment::cast);
    let lines = comments.map(|comment| {
        let text = comment.text();
        text.trim_prefix(' ').trim_end().to_owned()
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Code without its attributes and comments, in one line.
pub fn on_one_line(text: &str) -> String {
    let lines = text.lines().map(str::trim);
    let code = lines.filter(|line| !line.starts_with("#[") && !line.starts_with("//"));
    code.collect::<Vec<_>>().join(" ")
}

/// A definition without its body, attributes and comments, in one line.
pub fn head(text: &str) -> String {
    let code = on_one_line(text);
    // The semicolon in `[f64; 3]` does not end the signature.
    let mut depth = 0;
    let end = code.find(|c: char| {
        match c {
            '[' | '(' => depth += 1,
            ']' | ')' => depth -= 1,
            _ => {}
        }
        depth == 0 && matches!(c, '{' | ';')
    });
    let end = end.unwrap_or(code.len());
    code[..end].trim().replace("( ", "(").replace(", )", ")")
}

/// Converts an entry to a completion.
pub fn completion(entry: &Entry) -> Completion {
    Completion { text: entry.name.clone(), kind: entry.kind, signature: entry.signature.clone() }
}

/// The kind of an item, as front ends name it.
pub fn kind_of(item: &str) -> &'static str {
    let code = item.lines().filter(|line| !line.trim_start().starts_with("//"));
    let kind = code.flat_map(str::split_whitespace).find_map(|word| match word {
        "fn" => Some("function"),
        "struct" => Some("struct"),
        "enum" => Some("enum"),
        "trait" => Some("trait"),
        _ => None,
    });
    kind.unwrap_or("constant")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_keyword_tells_the_kind() {
        assert_eq!(kind_of("trait Shape { fn area(&self) -> f64; }"), "trait");
        assert_eq!(kind_of("/// Like a struct with a fn in it.\nenum Job { Idle }"), "enum");
        assert_eq!(kind_of("const fn one() -> u8 { 1 }"), "function");
    }

    const SOURCE: &str = "
/// A queue.
/// ```
/// # use pillars_models::work::*;
/// use pillars_models::work::Queue;
/// use pillars_models::work::{Hidden, Queue};
/// if busy {
///     wait();
/// }
/// ```
#[derive(Clone)]
pub struct Queue { hidden: u8 }
impl Queue {
    /// With `c` servers.
    pub fn mmc(
        lambda: f64,
        servers: [usize; 1],
    ) -> Self { todo() }
    fn private(&self) {}
}
impl Drop for Queue { fn drop(&mut self) {} }
pub(crate) fn inner() {}
pub trait Tables {
    /// As a table.
    fn table(&self) -> Table;
}
impl Tables for Queue { fn table(&self) -> Table { todo() } }
";

    #[test]
    fn public_names_come_with_their_heads_and_documents() {
        let entries = of_source(SOURCE, Names::Public);
        let names: Vec<_> = entries.iter().map(|entry| entry.name.as_str()).collect();
        assert_eq!(names, ["Queue", "mmc", "Tables", "table"]);
        assert_eq!((&*entries[3].docs, entries[3].of.as_deref()), ("As a table.", Some("Queue")));
        assert_eq!(entries[1].signature, "pub fn mmc(lambda: f64, servers: [usize; 1]) -> Self");
        assert_eq!(entries[1].of.as_deref(), Some("Queue"));
    }

    #[test]
    fn a_cells_own_names_are_found_even_while_it_is_being_typed() {
        let code = "let (a, mut b) = (1, 2);\nfn f(c: i32) -> i32 { let d = c; d }\nlet e = [1].map(|g| g +";
        let names: Vec<_> = of_cell(code, code.len()).into_iter().map(|(name, _)| name).collect();
        assert_eq!(names, ["a", "b", "f", "c", "d", "e", "g"]);
        assert_eq!(of_cell("let alph", 8), []);
    }
}
