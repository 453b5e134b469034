// A plugin that speeds up clang-tidy. By default, clang-tidy runs its matchers over everything that
// it has parsed, and only then discards the findings in system headers. This check restricts the
// matchers to the project's own declarations. The findings are the same, but the run takes a
// fraction of the time.
#include <clang-tidy/ClangTidyCheck.h>
#include <clang-tidy/ClangTidyModule.h>
#include <clang-tidy/ClangTidyModuleRegistry.h>

namespace {

using namespace clang;

struct OwnDeclarations : tidy::ClangTidyCheck {
  using ClangTidyCheck::ClangTidyCheck;

  void registerMatchers(ast_matchers::MatchFinder* finder) override {
    finder->addMatcher(ast_matchers::translationUnitDecl().bind("all"), this);
  }

  // clang-tidy calls this for the root of the AST, before it visits any other node.
  void check(const ast_matchers::MatchFinder::MatchResult& result) override {
    std::vector<Decl*> own;
    for (Decl* declaration : result.Context->getTranslationUnitDecl()->decls()) {
      const SourceLocation location =
          result.SourceManager->getExpansionLoc(declaration->getLocation());
      if (location.isValid() && !result.SourceManager->isInSystemHeader(location))
        own.push_back(declaration);
    }
    result.Context->setTraversalScope(own);
  }
};

struct Module : tidy::ClangTidyModule {
  void addCheckFactories(tidy::ClangTidyCheckFactories& factories) override {
    factories.registerCheck<OwnDeclarations>("mainstay-own-declarations");
  }
};

const tidy::ClangTidyModuleRegistry::Add<Module> module{"mainstay", "Makes the others faster."};

}  // namespace
